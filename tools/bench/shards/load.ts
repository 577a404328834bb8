import { connect } from 'node:net';
import { at, times } from '../../common/lists.ts';
import { frame } from '../common/commands.ts';
import { sum } from '../common/statistics.ts';

export type Command = 'SET' | 'GET';

export interface PortLoad {
  port: number;
  pipelines: Buffer[];
  /** The same for each pipeline. */
  reply: Buffer;
}

const clientsPerPort = 50;
const value = 'x'.repeat(100);

const bulk = (text: string) => `$${text.length}\r\n${text}\r\n`;

/** Groups of the same length that cover all keys. The last wraps around. */
function groupsOf(keys: string[], length: number) {
  return times(Math.ceil(keys.length / length), (n) =>
    times(length, (i) => at(keys, (n * length + i) % keys.length)),
  );
}

/** Pipelines that cover all keys, and the reply to each. They are encoded before the run. */
export function requestsOf(command: Command, keys: string[], depth: number) {
  const isSet = command === 'SET';
  const frameOf = (key: string) => (isSet ? frame('SET', key, value) : frame('GET', key));
  const pipelines = groupsOf(keys, depth).map((own) => Buffer.from(own.map(frameOf).join('')));
  return { pipelines, reply: Buffer.from((isSet ? '+OK\r\n' : bulk(value)).repeat(depth)) };
}

/** As `requestsOf`, but one MGET or MSET takes the place of each pipeline of GETs or SETs. */
export function batchesOf(command: Command, keys: string[], length: number) {
  const isSet = command === 'SET';
  const pipelines = groupsOf(keys, length).map((own) =>
    Buffer.from(frame(`M${command}`, ...(isSet ? own.flatMap((key) => [key, value]) : own))),
  );
  const reply = isSet ? '+OK\r\n' : `*${length}\r\n${bulk(value).repeat(length)}`;
  return { pipelines, reply: Buffer.from(reply) };
}

/**
 * Loads all ports at once, and returns the number of answered pipelines. With 0 seconds, it sends
 * each pipeline once. Rejects at the first wrong reply.
 */
export async function runLoad(loads: PortLoad[], seconds: number) {
  const endMs = performance.now() + seconds * 1000;
  const counts = await Promise.all(
    loads.map(async ({ port, pipelines, reply }) => {
      let sent = 0;
      const isOver = () => (seconds === 0 ? sent >= pipelines.length : performance.now() > endMs);
      const next = () => (isOver() ? null : at(pipelines, sent++ % pipelines.length));
      await Promise.all(times(clientsPerPort, () => runClient(port, next, reply)));
      return sent;
    }),
  );
  return sum(counts);
}

function runClient(port: number, next: () => Buffer | null, reply: Buffer) {
  return new Promise<void>((resolve, reject) => {
    let received = 0;
    const send = () => {
      const pipeline = next();
      received = 0;
      if (pipeline === null) socket.end(resolve);
      else socket.write(pipeline);
    };
    const bytes = Buffer.alloc(64 * 1024);
    const callback = (length: number) => {
      const expected = reply.subarray(received, (received += length));
      if (expected.compare(bytes, 0, length) !== 0) {
        socket.destroy(new Error(`Wrong reply: ${bytes.toString('latin1', 0, length)}`));
      } else if (received === reply.length) send();
      return true;
    };
    const onread = { buffer: bytes, callback };
    const socket = connect({ host: '127.0.0.1', port, noDelay: true, onread }, send);
    socket.on('error', reject);
  });
}
