import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { RespClient, plainReply } from '@kiwi/resp-protocol/testing';
import { dataCommands } from '@kiwi/commands';
import { RecordedEvents } from '@kiwi/commands/testing';
import { needs } from '@kiwi/test-needs';
import {
  followedRedis,
  isAmong,
  newestRedis,
  newestValkey,
  OracleServer,
  referenceOf,
} from '@kiwi/redis-recording';
import type { RedisProgram, Script } from '@kiwi/redis-recording';
import { oracleCases } from './cases.ts';
import { forNewestRedis, laterSequences, randomCommands } from './random-commands.ts';
import { corrected, references, revisionFor } from './references.ts';
import { HandlerSubject } from './handler-subject.ts';

const seeds = Array.from({ length: Number(process.env['ORACLE_SEEDS'] ?? 1) }, (_, i) => i + 1);

/**
 * The classes that are compared: all that the server has, except misses, and except expiry, because
 * each server decides when to delete expired keys. `T` names the fields of a hash.
 */
const classesOf = (server: RedisProgram) => `g$lshzetdn${server === newestRedis ? 'ocT' : ''}`;

/** The events of a command, as a list of `event@database key (fields)`. */
type Events = readonly string[];

/**
 * Collects the events that Redis publishes for each command. A message after each command separates
 * them.
 */
class RedisEvents {
  readonly #commands: RespClient;
  readonly #subscriber: RespClient;

  private constructor(commands: RespClient, subscriber: RespClient) {
    this.#commands = commands;
    this.#subscriber = subscriber;
  }

  static async open(port: number, classes: string): Promise<RedisEvents> {
    const commands = await RespClient.connect({ port });
    const subscriber = await RespClient.connect({ port });
    await commands.command('CONFIG', 'SET', 'notify-keyspace-events', `E${classes}`);
    subscriber.send('PSUBSCRIBE', '__*keyevent@*');
    await subscriber.receive();
    return new RedisEvents(commands, subscriber);
  }

  async of(commands: readonly (readonly string[])[]): Promise<Events[]> {
    const all = [['SELECT', '0'], ['FLUSHALL'], ...commands];
    const replies = this.#commands.pipeline(
      all.flatMap((args) => [args, ['PUBLISH', '__keyevent@end', '']]),
    );
    const events: string[][] = [];
    while (events.length < all.length) {
      const own: string[] = [];
      for (;;) {
        const message = plainReply(await this.#subscriber.receive()) as string[];
        const [, , channel = '', key = ''] = message;
        if (channel === '__keyevent@end') break;
        const [, db = '', event = ''] = /^__keyevent@(\d+)__:(.*)$/.exec(channel) ?? [];
        if (event !== '') own.push(`${event}@${db} ${key}`);
        else own.push(`${own.pop()} (${namesIn(key).slice(1).join()})`);
      }
      events.push(own);
    }
    await replies;
    return events.slice(2);
  }

  async close(): Promise<void> {
    await this.#commands.close();
    await this.#subscriber.close();
  }
}

/** The key and the fields in a message of the class `T`: `1:k|1:a,2:bc`. */
function namesIn(message: string): string[] {
  const names: string[] = [];
  for (let at = 0; at < message.length;) {
    const start = message.indexOf(':', at) + 1;
    const end = start + Number(message.slice(at, start - 1));
    names.push(message.slice(start, end));
    at = end + 1;
  }
  return names;
}

async function ownEvents(
  commands: readonly (readonly string[])[],
  server: RedisProgram,
): Promise<Events[]> {
  const handlers = new HandlerSubject(dataCommands, 2, () => Date.now());
  handlers.keyspace.revision = revisionFor(server);
  const classes = classesOf(server);
  const recorded = new RecordedEvents(classes.includes('T'));
  handlers.keyspace.listenToKeyEvents(recorded);
  const events: Events[] = [];
  for (const args of commands) {
    await handlers.raw(args);
    const own = recorded.take().filter((event) => classes.includes(event.charAt(0)));
    events.push(own.map((event) => event.slice(event.indexOf(' ') + 1)));
  }
  return events;
}

/** One line for each command that caused events, with these events. */
function listed(commands: readonly (readonly string[])[], events: readonly Events[]): string[] {
  return commands.flatMap((args, i) => {
    const told = events[i] ?? [];
    return told.length === 0 ? [] : [`${JSON.stringify(args).slice(0, 200)}: ${told.join(', ')}`];
  });
}

for (const server of references) {
  needs(describe, server.program)(
    `events of keys equal those of ${server.program}, in number and order`,
    () => {
      let redis: OracleServer;
      let theirs: RedisEvents;

      beforeAll(async () => {
        redis = await OracleServer.start({}, server);
        theirs = await RedisEvents.open(redis.port, classesOf(server));
      });
      afterAll(async () => {
        await theirs.close();
        await redis.stop();
      });

      const compare = async (commands: readonly (readonly string[])[]) => {
        expect(listed(commands, await ownEvents(commands, server))).toEqual(
          listed(commands, await theirs.of(commands)),
        );
      };

      const isAnswered = (script: Script) =>
        referenceOf(script) === server ||
        (server === followedRedis && script.releases === corrected) ||
        (server === newestRedis &&
          !script.server &&
          isAmong(server.release, script.releases ?? {}));
      const later = seeds.flatMap((seed) => laterSequences(seed, 400));
      for (const [group, all] of Object.entries({ ...oracleCases, random: later })) {
        const scripts = all.filter(isAnswered);
        if (scripts.length === 0) continue;
        it(group, async () => {
          for (const { commands } of scripts) await compare(commands);
        });
      }

      if (server === newestValkey) return;
      it.each(seeds)('2000 random commands from seed %i', async (seed) => {
        const random = randomCommands(seed, 2000);
        await compare(server === newestRedis ? forNewestRedis(random) : random);
      });
    },
  );
}
