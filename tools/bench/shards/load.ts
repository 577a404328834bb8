import { connect } from 'node:net';

const clientsPerPort = 50;
const value = 'x'.repeat(100);

const bulk = (text) => `$${text.length}\r\n${text}\r\n`;

/** Pipelines that cover all keys, and the reply to each. They are encoded before the run. */
export function requestsOf(command, keys, depth) {
  const isSet = command === 'SET';
  const frameOf = (key) =>
    isSet ? `*3\r\n${bulk('SET')}${bulk(key)}${bulk(value)}` : `*2\r\n${bulk('GET')}${bulk(key)}`;
  const pipelines = Array.from({ length: Math.ceil(keys.length / depth) }, (_, n) =>
    Buffer.from(
      Array.from({ length: depth }, (_, i) => frameOf(keys[(n * depth + i) % keys.length])).join(
        '',
      ),
    ),
  );
  return { pipelines, reply: Buffer.from((isSet ? '+OK\r\n' : bulk(value)).repeat(depth)) };
}

/** As `requestsOf`, but one MGET or MSET takes the place of each pipeline of GETs or SETs. */
export function batchesOf(command, keys, length) {
  const isSet = command === 'SET';
  const pipelines = Array.from({ length: Math.ceil(keys.length / length) }, (_, n) => {
    const own = Array.from({ length }, (_, i) => keys[(n * length + i) % keys.length]);
    const args = [`M${command}`, ...(isSet ? own.flatMap((key) => [key, value]) : own)];
    return Buffer.from(`*${args.length}\r\n${args.map(bulk).join('')}`);
  });
  const reply = isSet ? '+OK\r\n' : `*${length}\r\n${bulk(value).repeat(length)}`;
  return { pipelines, reply: Buffer.from(reply) };
}

/**
 * Loads all ports at once, and returns the number of answered pipelines. With 0 seconds, it sends
 * each pipeline once. Rejects at the first wrong reply.
 */
export async function runLoad(loads, seconds) {
  const endMs = performance.now() + seconds * 1000;
  const counts = await Promise.all(
    loads.map(async ({ port, pipelines, reply }) => {
      let sent = 0;
      const isOver = () => (seconds === 0 ? sent >= pipelines.length : performance.now() > endMs);
      const next = () => (isOver() ? null : pipelines[sent++ % pipelines.length]);
      await Promise.all(Array.from({ length: clientsPerPort }, () => runClient(port, next, reply)));
      return sent;
    }),
  );
  return counts.reduce((a, b) => a + b);
}

function runClient(port, next, reply) {
  return new Promise((resolve, reject) => {
    let received = 0;
    const send = () => {
      const pipeline = next();
      received = 0;
      if (pipeline === null) socket.end(resolve);
      else socket.write(pipeline);
    };
    const callback = (length, bytes) => {
      const expected = reply.subarray(received, (received += length));
      if (expected.compare(bytes, 0, length) !== 0) {
        socket.destroy(new Error(`Wrong reply: ${bytes.toString('latin1', 0, length)}`));
      } else if (received === reply.length) send();
    };
    const onread = { buffer: Buffer.alloc(64 * 1024), callback };
    const socket = connect({ host: '127.0.0.1', port, noDelay: true, onread }, send);
    socket.on('error', reject);
  });
}
