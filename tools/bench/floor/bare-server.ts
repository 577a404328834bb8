// The least that a Node.js server must do for a durable SET: a Map, group commit, and replication
// over HTTP/2. It has no elections, limits or recovery.
//
//   node bare-server.ts follower FILE PORT
//   node bare-server.ts leader FILE PORT [PORT OF A FOLLOWER...]
import { fdatasync, fsyncSync, openSync, writeSync } from 'node:fs';
import { connect, createServer as createHttp2Server } from 'node:http2';
import type { ServerHttp2Stream } from 'node:http2';
import { createServer } from 'node:net';
import { SocketConnection } from '@kiwi/redis-server/connection';

/** Like Kiwi, a leader sends at once only to the followers that it needs for a quorum. */
const trailingMs = 10;
const logBytes = 16 * 1024 * 1024;
const ok = Buffer.from('+OK\r\n');

const [role, file = '', port, ...followerPorts] = process.argv.slice(2);
const log = openSync(file, 'w');
// An fsync costs less if the file does not grow, so the log overwrites itself.
writeSync(log, Buffer.alloc(logBytes));
fsyncSync(log);
let position = 0;
const data: Map<string, string> = new Map();

/** Returns a function that takes the bytes of a stream, and calls back with each whole command. */
function commandReader(received: (args: string[], frame: string) => void) {
  let text = '';
  return (bytes: Buffer) => {
    text += bytes.toString('latin1');
    for (;;) {
      let at = text.indexOf('\n') + 1;
      if (at === 0) return;
      const args = [];
      for (let count = Number.parseInt(text.slice(1, at)); count > 0; count--) {
        const start = text.indexOf('\n', at) + 1;
        const end = start + Number.parseInt(text.slice(at + 1, start));
        if (start === 0 || end + 2 > text.length) return;
        args.push(text.slice(start, end));
        at = end + 2;
      }
      received(args, text.slice(0, at));
      text = text.slice(at);
    }
  };
}

/**
 * Returns a function that logs a command. All that arrive during one fsync share the next.
 * @param synced gets the number of commands that are durable
 */
function groupCommit(written: (frames: string) => void, synced: (count: number) => void) {
  let frames = '';
  let count = 0;
  let isBusy = false;
  const flush = () => {
    isBusy = frames !== '';
    if (!isBusy) return;
    const flushed = count;
    position = (position + writeSync(log, frames, position, 'latin1')) % logBytes;
    written(frames);
    frames = '';
    fdatasync(log, (error) => {
      if (error !== null) throw error;
      synced(flushed);
      flush();
    });
  };
  return (frame: string) => {
    frames += frame;
    count++;
    if (!isBusy) setImmediate(flush);
    isBusy = true;
  };
}

function follow() {
  const serve = (stream: ServerHttp2Stream) => {
    stream.respond();
    const append = groupCommit(
      () => undefined,
      (count) => stream.write(`*1\r\n$${String(count).length}\r\n${count}\r\n`),
    );
    const read = commandReader(([, key = '', value = ''], frame) => {
      data.set(key, value);
      append(frame);
    });
    stream.on('data', read).on('error', () => undefined);
  };
  const server = createHttp2Server().on('stream', serve);
  server.listen(Number(port), '127.0.0.1', () => console.log('listening'));
}

function lead() {
  const waiting: { client: SocketConnection; key: string; value: string }[] = [];
  let answered = 0;
  let synced = 0;
  let replicated = followerPorts.length === 0 ? Infinity : 0;
  const commit = () => {
    const done = waiting.splice(0, Math.min(synced, replicated) - answered);
    answered += done.length;
    for (const { client, key, value } of done) {
      data.set(key, value);
      client.tryWrite(ok, ok.length);
    }
  };
  const acknowledged = ([count]: string[]) => {
    replicated = Math.max(replicated, Number(count));
    commit();
  };
  const [first, ...trailing] = followerPorts.map((one) =>
    connect(`http://127.0.0.1:${one}`)
      .request({ ':method': 'POST' })
      .on('data', commandReader(acknowledged)),
  );
  let unsent = '';
  const sendToTrailing = () => {
    for (const stream of trailing) stream.write(unsent, 'latin1');
    unsent = '';
  };
  const replicate = (frames: string) => {
    if (first === undefined) return;
    first.write(frames, 'latin1');
    if (unsent === '') setTimeout(sendToTrailing, trailingMs);
    unsent += frames;
  };
  const append = groupCommit(replicate, (count) => {
    synced = count;
    commit();
  });
  const server = createServer({ noDelay: true, pauseOnConnect: true }, (socket) => {
    // It reads and writes as Kiwi does, without the streams of Node.js.
    const client = new SocketConnection(socket, null);
    const read = commandReader(([name, key = '', value = ''], frame) => {
      if (name !== 'SET') return void client.write('-ERR only SET is supported\r\n');
      waiting.push({ client, key, value });
      append(frame);
    });
    const ignore = () => undefined;
    client.listen({ received: read, ended: () => client.end(), drained: ignore, closed: ignore });
  });
  server.listen(Number(port), '127.0.0.1');
}

if (role === 'leader') lead();
else follow();
