import { describe, expect, it } from '@jest/globals';
import { defaultOutputLimits } from '../../parameters/formats.ts';
import { compareWithRedis } from '../../testing/compared-scripts.ts';
import { MemoryServer } from '../../testing/memory-server.ts';
import { transcript } from '../../testing/transcript.ts';
import { describeWithRecording } from '../../testing/recorded-redis.ts';

/** `transcript` explains the notation. */
const scripts: Readonly<Record<string, string>> = {
  'channels and patterns': `
    a: SUBSCRIBE news sport news
    b: PSUBSCRIBE n*
    d: PSUBSCRIBE *
    c: PUBLISH news hello
    c: PUBLISH sport goal
    c: PUBLISH nobody x
    a: UNSUBSCRIBE news
    c: PUBLISH news again
    b: PUNSUBSCRIBE n* *
    c: PUBLISH news last
    a: UNSUBSCRIBE
    a: UNSUBSCRIBE
    a: PUNSUBSCRIBE x y
    a: GET k`,
  'a subscribed connection takes few commands': `
    a: SUBSCRIBE x
    a: GET k
    a: PING
    a: PING hello
    a: PUBLISH x y
    a: CLIENT ID
    a: MULTI
    a: UNSUBSCRIBE x
    a: PING
    a: GET k
    a: PSUBSCRIBE p*
    a: RESET
    a: GET k
    b: PUBLISH p1 x
    a: SUBSCRIBE x
    a: QUIT`,
  'shard channels': `
    a: SSUBSCRIBE s1 s2
    b: SUBSCRIBE s1
    c: SPUBLISH s1 hello
    c: PUBLISH s1 hello
    a: SUNSUBSCRIBE s1
    c: SPUBLISH s1 hello
    c: SPUBLISH s2 hello
    a: SUNSUBSCRIBE
    a: SUNSUBSCRIBE
    a: PING`,
  PUBSUB: `
    a: SUBSCRIBE one two
    b: SUBSCRIBE two
    b: PSUBSCRIBE p*
    d: SSUBSCRIBE shard
    c: PUBSUB NUMSUB one two three
    c: PUBSUB NUMSUB
    c: PUBSUB CHANNELS o*
    c: PUBSUB NUMPAT
    c: PUBSUB SHARDCHANNELS
    c: PUBSUB SHARDCHANNELS x*
    c: PUBSUB SHARDNUMSUB shard one
    c: PUBSUB NOSUCH
    c: PUBSUB`,
  'RESP3: messages are pushed between replies': `
    a: CLIENT SETNAME me
    b: PUBLISH x before
    a: SUBSCRIBE x y
    b: PUBLISH x m`,
  'in a transaction': `
    a: SUBSCRIBE x
    b: MULTI | PUBLISH x 1 | SET k v | PUBLISH x 2 | EXEC
    b: SUBSCRIBE y
    b: UNSUBSCRIBE y
    b: MULTI | SUBSCRIBE x | EXEC
    c: PUBLISH x 3
    b: PING`,
  pipelines: `
    a: SUBSCRIBE x | SUBSCRIBE y | UNSUBSCRIBE x | PING
    b: PUBLISH x 1 | PUBLISH y 2 | SET k v | PUBLISH y 3 | GET k
    a: UNSUBSCRIBE | GET k | PUBLISH y 4`,
  'wrong arguments': `
    a: SUBSCRIBE
    a: PUBLISH x
    a: PUBLISH x y z
    a: PSUBSCRIBE
    a: SSUBSCRIBE
    a: SPUBLISH x`,
};

const selfPublishing = `
  a: HELLO 3
  a: SUBSCRIBE x
  a: GET k
  a: PUBLISH x own
  b: PUBLISH x other
  a: SET k v | PUBLISH x own | GET k
  a: UNSUBSCRIBE
  a: PUBLISH x own`;

compareWithRedis('pub/sub', scripts, { comparable: (lines) => lines });

describeWithRecording('pub/sub among other commands', {}, ({ expectSame }) => {
  it('keeps replies and messages in order in a pipeline that mixes routes', async () => {
    const mixing = `
      a: SUBSCRIBE x
      b: SET k v | PUBLISH x 1 | MULTI | PUBLISH x 2 | EXEC | PUBLISH x 3 | GET k | PUBLISH y 4`;
    await expectSame((_, port) => transcript(port, mixing));
  });

  it('RESP3: a subscribed connection may send other commands', async () => {
    // Skips the reply of HELLO, which differs, and sorts the rest: Redis 7.0 sends a client its own
    // message before the reply of PUBLISH; later releases and Kiwi send it afterwards.
    const comparable = (lines: readonly string[] = []) => lines.slice(lines.indexOf('>3')).sort();
    await expectSame(async (_, port) => comparable((await transcript(port, selfPublishing))[0]));
  });
});

describe('pub/sub', () => {
  it('disconnects only a subscriber that does not read', async () => {
    const server = await MemoryServer.start({
      settings: {
        outputLimits: {
          ...defaultOutputLimits,
          pubsub: { hardBytes: 256 * 1024, softBytes: 0, softS: 0 },
        },
      },
    });
    const slow = await server.connect();
    await slow.command('SUBSCRIBE', 'x');
    slow.pause();
    const fast = await server.connect();
    await fast.command('SUBSCRIBE', 'x');
    const publisher = await server.connect();
    const message = 'm'.repeat(64 * 1024);
    for (let receivers = 2; receivers === 2;) {
      const reply = await publisher.command('PUBLISH', 'x', message);
      receivers = reply.type === 'integer' ? Number(reply.value) : 0;
      await fast.receive();
    }
    const again = await publisher.command('PUBLISH', 'x', 'last');
    expect(again).toMatchObject({ type: 'integer', value: 1 });
    await Promise.all([slow, fast, publisher].map((client) => client.close()));
    await server.stop();
  });
});
