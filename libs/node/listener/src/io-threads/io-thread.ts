// The program of an I/O thread. It reads and writes sockets, and knows nothing of their protocol.
import type { Socket } from 'node:net';
import { parentPort, workerData } from 'node:worker_threads';
import { ConnectionMap } from '@kiwi/redis-server/connection';
import { tlsHandshakes } from '../tls/tls-handshakes.ts';
import { connectLine, socketOf } from './descriptors.ts';
import { order, report } from './messages.ts';
import type { ThreadData } from './messages.ts';
import { RingReader, RingWriter } from './ring.ts';
import { ServedSocket } from './served-socket.ts';

const { orders, path, certificate, clientCertificates, ...data } = workerData as ThreadData;
const reports = new RingWriter(data.reports);
const sockets = new ConnectionMap<ServedSocket>();
const handshaking = new WeakMap<Socket, ServedSocket>();

const shakeHands =
  certificate &&
  tlsHandshakes(
    { current: certificate, onChanged: (use) => parentPort?.on('message', use) },
    clientCertificates,
    (failure) => reports.send(report.handshakeFailed, 0, Buffer.from(JSON.stringify(failure))),
    (secure) => handshaking.get(Reflect.get(secure, '_parent') as Socket)?.start(secure),
  );

connectLine(path, (text, handle) => {
  const id = Number.parseInt(text);
  if (handle === null) return reports.send(report.closed, id);
  const socket = socketOf(handle, { pauseOnCreate: true });
  sockets.set(id, new ServedSocket(reports, id, socket));
  socket.on('close', () => {
    sockets.delete(id);
    reports.send(report.closed, id);
  });
  reports.send(report.opened, id);
});

new RingReader(orders, (kind, id, bytes) => {
  const served = sockets.get(id);
  if (served === undefined || kind !== order.startTls) return served?.obey(kind, bytes);
  handshaking.set(served.socket, served);
  served.socket.unshift(Buffer.from(bytes));
  shakeHands?.(served.socket);
});
