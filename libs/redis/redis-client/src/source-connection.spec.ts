import { PassThrough } from 'node:stream';
import { describe, expect, it } from '@jest/globals';
import { realClock } from '@kiwi/kernel';
import { ManualClock } from '@kiwi/kernel/testing';
import type { Dial } from './connect.ts';
import { SourceConnection } from './source-connection.ts';

function openWith(dial: Dial) {
  const time = new ManualClock();
  const clock = { ...realClock, schedule: time.schedule.bind(time) };
  const endpoint = { host: 'redis.test', port: 6379, tls: null };
  const { signal } = new AbortController();
  return { time, opened: SourceConnection.open({ clock, dial }, endpoint, signal) };
}

describe('A connection to the followed Redis', () => {
  it('gives up dialing after a minute', async () => {
    const { time, opened } = openWith(
      (_, signal) =>
        new Promise((_, reject) =>
          signal?.addEventListener('abort', () => reject(signal.reason as Error)),
        ),
    );
    const failure = opened.catch((error: Error) => error.message);
    await time.advance(60_000);
    expect(await failure).toBe('it sent nothing for a minute');
  });

  it('ends after a minute of silence, but not because Kiwi does not read', async () => {
    const socket = new PassThrough();
    const { time, opened } = openWith(() => Promise.resolve(socket));
    const connection = await opened;
    socket.write('+OK\r\n');
    await time.advance(600_000);
    expect(await connection.line()).toBe('+OK');
    const failure = connection.line().catch((error: Error) => error.message);
    await time.advance(60_000);
    expect(await failure).toBe('it sent nothing for a minute');
  });
});
