import {
  adviceOnCommand,
  fitsCall,
  clientCallOf,
  CommandTable,
  dataCommands,
  defaultEncodingLimits,
  definitionsAux,
  lackingDataOfCall,
  lackingDataOfRecord,
  leaveOut,
  leaveOutCall,
  LeftOutKeys,
  replicatedCommands,
} from '@kiwi/commands';
import type { CommandContext, DataCommand, LackingData } from '@kiwi/commands';
import { counted, messageOf, operationError } from '@kiwi/kernel';
import { Keyspace } from '@kiwi/keyspace';
import type { Database } from '@kiwi/keyspace';
import { addingCalls, decodeValue, RdbParser, readFunctionPayload } from '@kiwi/rdb';
import type { RdbRecord } from '@kiwi/rdb';
import { NullReply, replayRequestLimits, RequestParser } from '@kiwi/resp-protocol';
import { CarriedIndexes } from '@kiwi/search';
import { lackingText, nameOf } from '../import-summary.ts';
import type { ImportRecord } from './import-source.ts';
import { ScriptReplay } from './script-replay.ts';

/** Before every deadline, so that keys live until the file deletes them. */
const beforeDeadlinesMs = 1;

/** Any later command may depend on one that has failed, so a replay leaves out none. */
const useRdbFile = 'Import an RDB file or the running server instead.';
const useCheck = '"redis-check-aof --fix" cuts the file there, which loses the later writes.';

/** Some commands reply with an error instead of throwing one. */
class FailingReply extends NullReply {
  override error(line = ''): void {
    throw new Error(line);
  }
}

/** Executes the commands of append-only files on a keyspace of its own. */
export class CommandReplay {
  readonly keyspace = new Keyspace();
  /** The source code of each library of functions, by name. */
  readonly functions = new Map<string, string>();
  /** What the files hold beside keys and functions, and the import must mention. */
  readonly leftOut: ImportRecord[] = [];
  /** The keys of types that Kiwi lacks. */
  readonly lackingKeys = new LeftOutKeys();
  readonly indexes = new CarriedIndexes((lacking) => this.#leaveOut(lacking, 0));
  readonly #skipsUnsupported: boolean;
  readonly #table = new CommandTable([...dataCommands, ...replicatedCommands]);
  readonly #scripts = new ScriptReplay(
    (args) => this.#table.resolve(args) as DataCommand | undefined,
  );
  readonly #context: CommandContext;
  readonly #reply = new FailingReply();
  /** The commands since MULTI; null outside of a transaction. */
  #transaction: string[][] | null = null;
  #rdb: RdbParser | null = null;
  #commands: RequestParser | null = null;
  #offset = 0;
  /** The zero bytes at the end of what was read. A power cut can leave them at a file's end. */
  #zeros = 0;
  #hasScriptFailed = false;

  /** @param skipsUnsupported whether to go on without data of types that Kiwi lacks */
  constructor(skipsUnsupported = false) {
    this.#skipsUnsupported = skipsUnsupported;
    this.keyspace.clock.nowMs = this.keyspace.clock.appliedMs = beforeDeadlinesMs;
    // The commands come from a Redis that has executed them.
    this.keyspace.clock.keepsExpired = true;
    this.#context = {
      db: this.keyspace.databases[0] as Database,
      keyspace: this.keyspace,
      // As in a Redis that loads the file, a time to live counts from now.
      nowMs: Date.now(),
      random: () => 0,
      encodingLimits: defaultEncodingLimits,
      blocking: null,
      isRepeating: true,
    };
  }

  /** Reads a piece of a file. A file can begin with an RDB file. */
  feed(piece: Buffer, file: string): void {
    this.keyspace.settle();
    if (this.#commands === null && this.#rdb === null) {
      if (piece[0] === 0x52 || piece[0] === 0x56) this.#rdb = new RdbParser({ splitsValues: true });
      else this.#commands = new RequestParser(replayRequestLimits);
    }
    let rest = piece;
    if (this.#rdb !== null && this.#commands === null) {
      const rdb = this.#rdb;
      rdb.feed(piece);
      for (let record = rdb.next(); record !== null; record = rdb.next()) this.#load(record, file);
      if (!rdb.isDone) return;
      this.#commands = new RequestParser(replayRequestLimits);
      this.#offset = rdb.offset;
      rest = rdb.rest();
    }
    const length = rest.findLastIndex((byte) => byte !== 0) + 1;
    if (length > 0) {
      if (this.#zeros > 0) this.#run(Buffer.alloc(this.#zeros), file);
      this.#zeros = 0;
      this.#run(rest.subarray(0, length), file);
    }
    this.#zeros += rest.length - length;
  }

  /** Ends a file. The last one may end within a command or a transaction, which is left out. */
  endFile(file: string, isLast: boolean): void {
    if (this.#commands === null) this.#rdb?.end();
    const cut = this.#transaction !== null ? 'a transaction' : 'a command';
    if (this.#transaction !== null || (this.#commands?.buffered ?? 0) > 0) {
      if (!isLast) throw operationError(`${file} is incomplete: it ends within ${cut}`);
      this.leftOut.push({ kind: 'note', text: `${file} ends within ${cut}, which is left out.` });
    }
    if (this.#zeros > 0) {
      const zeros = counted(this.#zeros, 'zero byte');
      if (!isLast) throw operationError(`${file} is incomplete: it ends in ${zeros}`);
      const text = `${file} ends in ${zeros}, as after a power cut. Any writes there are lost.`;
      this.leftOut.push({ kind: 'note', text });
    }
    this.#transaction = null;
    this.#rdb = null;
    this.#commands = null;
    this.#offset = 0;
    this.#context.db = this.keyspace.databases[0] as Database;
  }

  #load(record: RdbRecord, file: string): void {
    if (record.kind === 'function') this.#addFunctions(record.source);
    if (record.kind === 'aux' && record.name === 'lua') this.#scripts.load(record.value);
    if (record.kind === 'aux' && record.name === definitionsAux) this.indexes.read(record.value);
    const lacking = lackingDataOfRecord(record);
    if (lacking === null && record.kind === 'module') this.leftOut.push(record);
    if (lacking !== null) {
      const db = this.#database('database' in record ? record.database : 0, file);
      try {
        this.#leaveOut(lacking, db.index);
      } catch (error) {
        throw operationError(`${file}: ${messageOf(error)}`, error);
      }
    }
    if (record.kind !== 'key') return;
    const database = this.#database(record.database, file);
    const { key, deadlineMs, piece = 'first' } = record;
    const value = decodeValue(record);
    if (piece !== 'first') {
      for (const args of addingCalls(key, value)) {
        this.#write(this.#table.resolve(args) as DataCommand, args, database.index);
      }
    } else if (deadlineMs === null) database.put(key, value);
    else database.putUntil(key, value, deadlineMs);
  }

  #run(bytes: Buffer, file: string): void {
    const parser = this.#commands as RequestParser;
    parser.feed(bytes);
    try {
      for (let args = parser.next(); args !== null; args = parser.next()) {
        this.#accept([...args], file);
        this.#offset += parser.frameEnd - parser.frameStart;
      }
    } catch (error) {
      const { message } = error as Error;
      const cure = message.includes('Protocol error') ? `. ${useCheck}` : '';
      throw operationError(`${file}: at byte ${this.#offset}: ${message}${cure}`, error);
    }
  }

  #accept(args: string[], file: string): void {
    const name = (args[0] ?? '').toLowerCase();
    // A line with the time of what follows.
    if (name.startsWith('#')) return;
    if (name === 'multi') this.#transaction = [];
    else if (name === 'exec') {
      for (const command of this.#transaction ?? []) this.#execute(command, file);
      this.#transaction = null;
    } else if (this.#transaction !== null) this.#transaction.push(args);
    else this.#execute(args, file);
  }

  #execute(replicated: readonly string[], file: string): void {
    const args = clientCallOf(replicated);
    if (args === null) return;
    const name = (args[0] ?? '').toLowerCase();
    if (name === 'select') {
      this.#context.db = this.#database(Number(args[1]), file);
      return;
    }
    if (name === 'function') return this.#changeFunctions(args);
    if (name === 'publish' || name === 'spublish' || name === 'ping') return;
    const db = this.#context.db.index;
    if (this.indexes.follow(args, db)) return;
    const lacking = lackingDataOfCall(args);
    if (lacking !== null) return this.#leaveOut(lacking, db);
    const call = `the command ${args.slice(0, 2).join(' ').slice(0, 60)}`;
    const command = this.#table.resolve(args) as DataCommand | undefined;
    const isScript = name === 'script' || name === 'eval' || name === 'evalsha';
    if (command === undefined ? !isScript : !fitsCall(command, args)) {
      throw new Error(`${call} is unknown here${adviceOnCommand(name)}. ${useRdbFile}`);
    }
    try {
      if (command !== undefined) this.#write(command, command.portableArgs?.(args) ?? args, db);
      else if (name === 'script') this.#scripts.manage(args);
      else this.#runScript(args, file);
    } catch (cause) {
      throw new Error(`${call} failed here: ${messageOf(cause)}. ${useRdbFile}`, { cause });
    }
  }

  #runScript(args: readonly string[], file: string): void {
    const [lacking] = this.lackingKeys;
    if (lacking !== undefined) throw new Error('it may depend on data that were left out');
    const error = this.#scripts.run(args, this.#context);
    if (error === null || this.#hasScriptFailed) return;
    this.#hasScriptFailed = true;
    const text =
      'As in Redis, scripts that end with an error keep their earlier writes. ' +
      `The first is in ${file} at byte ${this.#offset}: ${nameOf(error)}`;
    this.leftOut.push({ kind: 'note', text });
  }

  #leaveOut(lacking: LackingData, db: number): void {
    if (!this.#skipsUnsupported) throw new Error(`it holds ${lackingText(lacking)}`);
    this.#write(leaveOut, leaveOutCall(lacking), db);
  }

  #write(command: DataCommand, args: readonly string[], db: number): void {
    const call = this.lackingKeys.follow({ command, args, db }, this.keyspace.revision);
    if (call === null) return;
    const context = this.#context;
    const selected = context.db;
    context.db = this.keyspace.databases[call.db] as Database;
    call.command.handler(context, call.args, this.#reply);
    context.db = selected;
  }

  #changeFunctions(args: readonly string[]): void {
    const action = (args[1] ?? '').toLowerCase();
    if (action === 'load') this.#addFunctions(args.at(-1) ?? '');
    else if (action === 'delete') this.functions.delete(args[2] ?? '');
    else if (action === 'flush') this.functions.clear();
    else if (action === 'restore') {
      const sources = readFunctionPayload(args[2] ?? '');
      if (sources === null) throw new Error('the payload of FUNCTION RESTORE is damaged');
      if (/^flush$/i.test(args[3] ?? '')) this.functions.clear();
      for (const source of sources) this.#addFunctions(source);
    } else throw new Error(`FUNCTION ${action} is unknown here`);
  }

  #addFunctions(source: string): void {
    const name = /^#!\S+[^\n]*\bname=(\S+)/.exec(source)?.[1] ?? '';
    this.functions.set(name, source);
  }

  #database(index: number, file: string): Database {
    const database = this.keyspace.databases[index];
    if (database === undefined) {
      throw operationError(`${file}: has keys in database ${index}, but Kiwi has only 16`);
    }
    return database;
  }
}
