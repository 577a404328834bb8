// What clients do under names that never return. Each visit leaves the data as it has found them.
import { createHash } from 'node:crypto';
import { ErrorReply, plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';

/** A command, as its words or as a line of them. */
type Command = string | readonly string[];

/** Sends the commands as a pipeline, and returns their replies. It throws for an error reply. */
export async function send(client: RespClient, commands: readonly Command[]): Promise<unknown[]> {
  const words = commands.map((one) => (typeof one === 'string' ? one.split(' ') : one));
  const replies = (await client.pipeline(words)).map(plainReply);
  for (const [i, reply] of replies.entries()) {
    if ([reply].flat().some((item) => item instanceof ErrorReply)) {
      throw new Error(`${words[i]?.join(' ')} has failed: ${JSON.stringify(reply)}`);
    }
  }
  return replies;
}

/** A slot costs some memory from its first key on, so all keys share a hundred of them. */
const keyOf = (kind: string, name: string): string => `${kind}:${name}{${name.slice(-2)}}`;

export const evalOf = (name: string): Command => [
  ...['EVAL', `redis.call('SET', KEYS[1], '${name}') return redis.call('DEL', KEYS[1])`],
  ...['1', keyOf('script', name)],
];

/** Leaves what only the end of the connection frees. */
export async function linger(client: RespClient, name: string): Promise<void> {
  const watched = Array.from({ length: 20 }, (_, i) => keyOf(`watched:${i}`, name));
  await send(client, [
    `HELLO 3 SETNAME ${name}`,
    `CLIENT SETINFO LIB-NAME ${name}`,
    ['WATCH', ...watched],
  ]);
  client.send('BLPOP', keyOf('never', name), '0');
}

type Visit = (client: RespClient, name: string) => Promise<unknown>;

/** Each has a connection of its own, which ends without a goodbye. */
export const visits: readonly Visit[] = [
  linger,

  async function channels(client, name) {
    await send(client, ['HELLO 3']);
    for (const command of ['SUBSCRIBE', 'PSUBSCRIBE', 'SSUBSCRIBE']) {
      client.send(command, `channel:${name}`);
      await client.receive();
    }
    await send(client, [`PUBLISH channel:${name} a`, `SPUBLISH channel:${name} a`]);
  },

  function scripts(client, name) {
    const source = `return string.match('${name}', '^${name}$')`;
    const sha = createHash('sha1').update(source).digest('hex');
    return send(client, [evalOf(name), ['SCRIPT', 'LOAD', source], `EVALSHA ${sha} 0`]);
  },

  async function consumers(client, name) {
    await send(client, [
      `XGROUP CREATE events ${name} 0`,
      `XREADGROUP GROUP ${name} ${name} STREAMS events >`,
      `XGROUP DESTROY events ${name}`,
      `XREADGROUP GROUP lasting ${name} STREAMS events >`,
      `XGROUP DELCONSUMER events lasting ${name}`,
      `XREAD BLOCK 1 STREAMS ${keyOf('stream', name)} $`,
    ]);
  },

  async function tokens(client, name) {
    await send(client, [
      `ONCE ${name} EX 60 SET ${keyOf('token', name)} a EX 60`,
      `ONCE ${name} EX 60 SET ${keyOf('token', name)} a EX 60`,
      ...['MULTI', `RPUSH ${keyOf('list', name)} a`, `BLPOP ${keyOf('list', name)} 0`, 'EXEC'],
      `JSON.SET ${keyOf('json', name)} $ {"${name}":1}`,
      `JSON.GET ${keyOf('json', name)} $["${name}"]`,
      `DEL ${keyOf('json', name)}`,
    ]);
  },

  async function tracking(client, name) {
    await send(client, [
      ...['HELLO 3', `CLIENT TRACKING ON BCAST PREFIX ${name}`, 'CLIENT TRACKING OFF'],
      ...['CLIENT TRACKING ON', `GET ${keyOf('tracked', name)}`, `SET ${keyOf('tracked', name)} a`],
      ...[`DEL ${keyOf('tracked', name)}`, 'MULTI', `SET ${keyOf('unfinished', name)} a`],
    ]);
  },

  async function documents(client, name) {
    await send(client, [
      `HSET ${keyOf('note', name)} text ${name} kind ${name}`,
      `FT.SEARCH notes @kind:{${name}}`,
      `DEL ${keyOf('note', name)}`,
    ]);
    // Errors are counted and logged by their names.
    await client.pipeline([[name], ['AUTH', name, name], ['GET', 'events']]);
  },

  async function users(client, name) {
    await send(client, [`ACL SETUSER ${name} on >${name} ~${name}:* &${name} +@all`]);
    await send(client, [`AUTH ${name} ${name}`, `GET ${name}:a`]);
    await client.command('GET', `forbidden:${name}`);
    await send(client, ['RESET', `ACL DELUSER ${name}`]);
  },
];

/** Creates, uses and drops what all shards share. `whileDefined` runs before it is dropped. */
export async function define(client: RespClient, name: string, whileDefined: () => Promise<void>) {
  const library = `#!lua name=${name}\nredis.register_function('${name}', function() return 1 end)`;
  const steps: Command[] = [
    ['FUNCTION', 'LOAD', library],
    `FEED CREATE ${name} PREFIX ${name}:`,
    `FT.CREATE ${name} PREFIX 1 ${name}: SCHEMA ${name} TEXT`,
    `HSET ${name}:{0} ${name} ${name}`,
    `FCALL ${name} 0`,
    `XREAD STREAMS __feed__:${name} 0`,
    `FT.AGGREGATE ${name} ${name} LOAD * WITHCURSOR COUNT 1`,
  ];
  for (const step of steps) await send(client, [step]);
  await whileDefined();
  const drops = [`FT.DROPINDEX ${name} DD`, `FEED DROP ${name}`, `FUNCTION DELETE ${name}`];
  for (const step of drops) await send(client, [step]);
}
