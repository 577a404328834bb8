import { createHash } from 'node:crypto';
import { CommandTable, dataCommands } from '@kiwi/commands';
import { SeededRandom } from '@kiwi/kernel/testing';
import { Keyspace } from '@kiwi/keyspace';
import { MemoryCheckpoint, MemoryRuns, onDisk, snapshotOf } from '@kiwi/keyspace/testing';
import type { Entry } from '@kiwi/raft-core';
import { encodeCommand } from '@kiwi/resp-protocol';
import { sha1 } from '@kiwi/scripting';
import { loadLua } from '@kiwi/scripting/node';
import {
  BatchBuilder,
  encodeScriptEntry,
  KiwiStateMachine,
  logFeatures,
  ScriptEngine,
  stampBatch,
} from '@kiwi/state-machine';
import { randomScript } from '@kiwi/state-machine/testing';

const table = new CommandTable(dataCommands);

/** A state machine without clients, as on a node that only applies the entries of others. */
export class ScriptMember {
  readonly #keyspace = new Keyspace();
  readonly #scripts = new ScriptEngine({ lua: loadLua, commands: () => table });
  readonly #machine = new KiwiStateMachine({
    keyspace: this.#keyspace,
    commands: new CommandTable([...dataCommands, ...this.#scripts.commands]),
    scripts: this.#scripts,
    onFault: ({ name }, error) => {
      throw new Error(`${name} failed`, { cause: error });
    },
  });
  readonly #runs = new MemoryRuns();
  /** The work that the member counted before it was restored. */
  #workBefore = 0;

  /** @param memoryBytes its budget; with null, its data stay in memory */
  constructor(memoryBytes: number | null = null) {
    if (memoryBytes !== null) this.#keyspace.diskSettings = onDisk(memoryBytes);
    this.#machine.features.enable(logFeatures);
  }

  apply(entry: Entry): void {
    this.#machine.apply([entry]);
    // As the leader does, lets long scripts go on.
    const data = encodeScriptEntry('continue', 0);
    while (this.#machine.isPaused) this.#machine.apply([{ ...entry, data }]);
  }

  /** Writes the changes of data on disk, so that later reads come from runs. */
  async flush(): Promise<void> {
    if (this.#keyspace.disk !== null) await this.#runs.save(this.#keyspace);
  }

  /** A new member that starts from a checkpoint of this one, whose data must be in memory. */
  restored(): ScriptMember {
    const checkpoint = new MemoryCheckpoint();
    checkpoint.write(this.#keyspace.beginCut());
    const member = new ScriptMember();
    checkpoint.loadInto(member.#keyspace);
    member.#machine.load(this.#machine.appliedIndex, this.#machine.save());
    member.#workBefore = this.work;
    return member;
  }

  /** The work of all scripts so far. */
  get work(): number {
    return this.#workBefore + this.#scripts.work.logged;
  }

  /** A hash of everything that later entries depend on. */
  digest(): string {
    const hash = createHash('sha256').update(snapshotOf(this.#keyspace, { hasScoreLeaves: false }));
    return hash.update(JSON.stringify(this.#scripts.list())).digest('hex');
  }
}

export const callsPerEntry = 50;

/** Short scripts, as most clients send them. */
const shortScripts = [
  `local n = redis.call('INCR', KEYS[1]) if n == 1 then redis.call('PEXPIRE', KEYS[1], 900) end return n`,
  `if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) else return 0 end`,
  `return redis.call('SET', KEYS[1], ARGV[1] .. math.random(1000), 'NX', 'PX', 700)`,
  `return redis.call('RPUSH', 'list', KEYS[1]) > 50 and redis.call('LPOP', 'list', 25)`,
  // What a script sees of the large values decides how they change.
  `local one, cursor = redis.call('SPOP', 'large:set'), math.random(2 ^ 31 - 1)
   local field = redis.call('HSCAN', 'large:hash', cursor)[2][1] or KEYS[1]
   redis.call('SADD', 'large:set', one .. ARGV[1], redis.call('HRANDFIELD', 'large:hash'))
   redis.call('HSETEX', 'large:hash', 'PX', 900, 'FIELDS', 1, one, field)
   redis.call('ZINCRBY', 'large:zset', redis.call('ZRANK', 'large:zset', field) or 1, field)
   redis.call('ZREM', 'large:zset', redis.call('ZRANDMEMBER', 'large:zset'))
   return redis.call('SCARD', 'large:set') > 900 and redis.call('SPOP', 'large:set', 300)`,
];
/** Part of the calls, and how many different other scripts there are. */
const shortCalls = 0.9;
const otherScripts = 200;
/** The probability that another script is a new one. */
const newScripts = 0.1;
const firstMs = 1_767_225_600_000;

/** A member on disk keeps values with so many elements in pieces. */
const many = Array.from({ length: 600 }, (_, i) => `element:${i}`);

/** Collections from which the scripts take elements. */
const filling = [
  ...shortScripts.map((source) => ['SCRIPT', 'LOAD', source]),
  ['SADD', 'chosen:set', ...Array.from({ length: 40 }, (_, i) => `member:${i}`)],
  ['HSET', 'chosen:hash', ...Array.from({ length: 40 }, (_, i) => [`field:${i}`, 'v']).flat()],
  ['SADD', 'large:set', ...many],
  ['HSET', 'large:hash', ...many.flatMap((one) => [one, 'v'])],
  ['ZADD', 'large:zset', ...many.flatMap((one, i) => [String(i % 50), one])],
];

/** Log entries with random calls of scripts and functions. They depend only on the seed. */
export function* scriptEntries(seed: number): Generator<Entry> {
  const dice = new SeededRandom(seed);
  const draw = (): readonly string[] => randomScript(() => dice.next());
  const others: (readonly string[])[] = [];
  while (others.length < otherScripts) {
    const call = draw();
    // Scripts that end only by their limit are rare.
    if (call[0] === 'EVAL' && !call[1]?.includes('while')) others.push(call);
  }
  const next = (): readonly string[] => {
    if (!dice.chance(shortCalls)) return dice.chance(newScripts) ? draw() : dice.pick(others);
    const key = `key:${dice.integer(0, 99)}`;
    const argument = String(dice.integer(0, 9));
    return ['EVALSHA', sha1(dice.pick(shortScripts)), '1', key, argument];
  };
  let timestampMs = firstMs;
  for (let index = 1; ; index++) {
    const batch = new BatchBuilder();
    const add = (args: readonly string[]): void => {
      const frame = encodeCommand([...args]);
      batch.add(0, frame, 0, frame.length);
    };
    if (index % 20 === 1) filling.forEach(add);
    for (let i = 0; i < callsPerEntry; i++) add(next());
    const data = batch.build({ node: 1, incarnation: 1, sequence: index }, 0);
    timestampMs += dice.integer(0, 200);
    stampBatch(data, timestampMs, dice.integer(0, 2 ** 32 - 1));
    yield { index, term: 1, kind: 'command', data };
  }
}
