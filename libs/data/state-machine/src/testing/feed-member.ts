import { CommandTable, dataCommands, logFeatures } from '@kiwi/commands';
import type { CommandInfo, DataCommand } from '@kiwi/commands';
import { formatStreamId, streamIdMax, streamIdMin } from '@kiwi/datatypes';
import { Keyspace } from '@kiwi/keyspace';
import type { LoggedCommand } from '@kiwi/redis-oracle';
import { ReplyEncoder } from '@kiwi/resp-protocol';
import type { WasmModule } from '@kiwi/scripting';
import type { Shard } from '@kiwi/sharding';
import { encodeScriptEntry } from '../entry/control-entries.ts';
import { KiwiStateMachine } from '../kiwi-state-machine.ts';
import { unlimitedMemory } from '../memory/own-capacity.ts';
import { ScriptEngine } from '../scripts/script-engine.ts';
import { entryOf } from './faulty-member.ts';
import { batchEntry } from './random-commands.ts';

export type FeedRecord = { readonly id: string } & Readonly<Record<string, string | undefined>>;

/** The server declares this command, but scripts answer it themselves. */
const time: CommandInfo = {
  name: 'time',
  arity: 1,
  group: 'server',
  flags: ['fast'],
  categories: ['fast'],
  keys: [],
  since: '2.6.0',
  summary: 'Returns the time.',
  complexity: 'O(1)',
};

/** A state machine at the newest revision, whose log a spec writes. */
export class FeedMember {
  readonly keyspace = new Keyspace();
  readonly machine: KiwiStateMachine;
  readonly memory = { ...unlimitedMemory };
  nowMs = 1_800_000_000_000;
  #sequence = 0;

  constructor(lua: () => WasmModule, shard: Shard | null = null) {
    const scripts = new ScriptEngine({ lua, shard, commands: () => commands });
    const commands: CommandTable = new CommandTable([...dataCommands, ...scripts.commands, time]);
    const { keyspace, memory } = this;
    this.machine = new KiwiStateMachine({ keyspace, memory, commands, scripts });
    this.machine.features.enable(logFeatures);
  }

  /** Applies one entry. A text is a command of database 0 whose arguments have no blanks. */
  apply(...calls: readonly (string | LoggedCommand)[]): void {
    const commands = calls.map((call) =>
      typeof call === 'string' ? { db: 0, args: call.split(' ') } : call,
    );
    const origin = { node: 1, incarnation: 1, sequence: ++this.#sequence };
    this.applyEntry(batchEntry(commands, origin, this.nowMs, origin.sequence));
    while (this.machine.isPaused) this.applyEntry(encodeScriptEntry('continue', this.nowMs));
  }

  applyEntry(data: Buffer): void {
    this.machine.apply([entryOf(this.machine.appliedIndex + 1, data)]);
  }

  /** The encoded reply to a read. */
  read(line: string, db = 0): string {
    const { executor, commands } = this.machine;
    const args = line.split(' ');
    const reply = new ReplyEncoder();
    executor.beginReads(this.nowMs, 0);
    executor.runFor(commands.clientCommandOf(args) as DataCommand, args, db, reply, false);
    return [reply.take()].flat().join('');
  }

  records(name: string, skipped = 0): FeedRecord[] {
    const cursor = this.keyspace.feeds.find(name)?.stream.entries(streamIdMin, streamIdMax);
    const records: FeedRecord[] = [];
    for (let i = 0; cursor?.next() === true; i++) {
      if (i < skipped) continue;
      const fields = cursor.fields();
      const pairs = fields.flatMap((field, i) => (i % 2 === 0 ? [[field, fields[i + 1]]] : []));
      records.push({ ...(Object.fromEntries(pairs) as object), id: formatStreamId(cursor.id) });
    }
    return records;
  }
}
