import { AccessCheck } from '@kiwi/access-control';
import type { Denial, User } from '@kiwi/access-control';
import { CommandError, integerArgument } from '@kiwi/commands';
import type { CommandContext, CommandTable, DataCommand } from '@kiwi/commands';
import { hook } from '@kiwi/kernel';
import { newestRevision, revision } from '@kiwi/keyspace';
import type { Revision } from '@kiwi/keyspace';
import type { ReplySink } from '@kiwi/resp-protocol';
import { ScriptVm, sha1 } from '@kiwi/scripting';
import type { ScriptCall, WasmModule } from '@kiwi/scripting';
import type { Shard } from '@kiwi/sharding';
import { commandPaused } from '../command-paused.ts';
import type { EffectRecorder } from '../effects/effect-recorder.ts';
import type { FeedRecorder } from '../feeds/feed-recorder.ts';
import { ScriptWork } from '../script-work.ts';
import { outOfMemory } from '../memory/logged-capacity.ts';
import { CallableCommands } from './callable-commands.ts';
import { CompiledScripts } from './compiled-scripts.ts';
import { functionCommands } from './function-commands.ts';
import { FunctionStore, luaRevision } from './function-store.ts';
import { LibraryChanges } from './library-changes.ts';
import { callsTime, onlyReads } from './only-reads.ts';
import { ScriptCommandsHost } from './script-commands-host.ts';
import type { ScriptCallObserver } from './script-commands-host.ts';
import { scriptCommands } from './script-commands.ts';
import { ScriptControl } from './script-control.ts';
import { hasNoWritesFlag } from './script-header.ts';
import { redisVersion } from './script-info.ts';
import { ScriptStore } from './script-store.ts';
import type { StoredScript } from './script-store.ts';
import type { ScriptSurroundings } from './script-surroundings.ts';

const badKeyCount = new CommandError('ERR Bad number of keys provided');

export interface ScriptEngineOptions {
  /** Lua, from `loadLua` of `@kiwi/scripting/node`. Called when the first script runs. */
  readonly lua: () => WasmModule;
  /** All commands of the server, for `redis.call`. */
  readonly commands: () => CommandTable;
  /** The shard, with the number of shards at the founding of its cluster. Default: no shards. */
  readonly shard?: Shard | null;
  /** Called for messages of `redis.log`, on every node that runs the script. */
  readonly onLog?: (level: number, text: string) => void;
}

interface EngineCall extends ScriptCall {
  readonly host: ScriptCommandsHost;
}

/** How a script is called. */
export interface ScriptRequest {
  readonly context: CommandContext;
  readonly args: readonly string[];
  readonly reply: ReplySink;
  /** Whether this is EVAL_RO, EVALSHA_RO or FCALL_RO, which run outside the log. */
  readonly isReadOnly: boolean;
}

/** Runs scripts within log entries and reads, and keeps those that EVALSHA finds. */
export class ScriptEngine {
  readonly store = new ScriptStore();
  readonly functions: FunctionStore;
  /** EVAL, FCALL, SCRIPT, FUNCTION and so on. */
  readonly commands: readonly DataCommand[];
  /**
   * Whether memory was full when the running command was submitted. The log says so, because only
   * the leader knows.
   */
  isMemoryFull = false;
  /** Whether clients cannot write, because the cluster follows a Redis. */
  isReplica = false;
  readonly work = new ScriptWork();
  readonly control = new ScriptControl(() => this.#machine(), this.work);
  /** Called on every node when a script is denied a command. */
  readonly onDenied = hook<Denial>();
  /** Records the effects of the commands that scripts call. Null while nobody follows. */
  effects: EffectRecorder | null = null;
  /** Null while there is no feed. */
  feeds: FeedRecorder | null = null;
  readonly shard: Shard | null;
  /** The user whose permissions apply to the running script. Null: no restrictions. */
  #user: User | null = null;
  readonly #access: AccessCheck;
  readonly #options: ScriptEngineOptions;
  readonly #callable: CallableCommands;
  readonly #compiled = new CompiledScripts(() => this.#machine());
  #attached: ScriptSurroundings | null = null;
  #vm: ScriptVm | null = null;
  #entryIndex = 0;
  #observer: ScriptCallObserver | null = null;

  constructor(options: ScriptEngineOptions) {
    this.#options = options;
    this.shard = options.shard ?? null;
    const isCopy = (this.shard?.index ?? 0) > 0;
    const notesChanges = () => this.#surroundings.features.has('sixthRevision');
    const changes = new LibraryChanges(isCopy, notesChanges);
    this.functions = new FunctionStore(() => this.#machine(), changes);
    this.#callable = new CallableCommands(options.commands);
    this.#access = new AccessCheck(options.commands);
    this.commands = [...scriptCommands(this), ...functionCommands(this)];
  }

  /** The state machine calls it. It is built later, because it needs {@link commands}. */
  attach(surroundings: ScriptSurroundings): void {
    if (this.#attached !== null) throw new Error('the script engine has a state machine already');
    this.#attached = surroundings;
  }

  get #surroundings(): ScriptSurroundings {
    if (this.#attached === null) throw new Error('the script engine has no state machine');
    return this.#attached;
  }

  /** The time that the paused script has been running on this node, in ms. */
  runningMs(): number {
    return this.#surroundings.local.runningMs();
  }

  /** Sets the observer of the commands that scripts call. */
  observe(observer: ScriptCallObserver): void {
    this.#observer = observer;
  }

  /** All scripts and libraries, for a checkpoint. */
  list(): readonly StoredScript[] {
    const libraries = this.functions.libraries.map(
      ({ source }) => ({ source, kind: 'library' }) as const,
    );
    return [...this.store.list(), ...libraries];
  }

  /** Replaces all scripts and libraries with those of a checkpoint. */
  replaceWith(scripts: readonly StoredScript[], rules: Revision): void {
    this.store.replaceWith(scripts);
    const sources = scripts.filter(({ kind }) => kind === 'library').map(({ source }) => source);
    this.functions.replaceWith(sources, rules);
  }

  /** Runs a script with the permissions of a user. */
  runAs(user: User, run: () => void): void {
    this.#user = user;
    try {
      run();
    } finally {
      this.#user = null;
    }
  }

  /** The entry with this index is next. */
  entryBegins(index: number): void {
    this.#entryIndex = index;
    this.work.rested();
  }

  /** EVAL: the script itself is the first argument. */
  evaluate(request: ScriptRequest): void {
    if (this.control.continue(request.reply)) return;
    const source = request.args[1] as string;
    this.#run(request, this.#compiled.shaOf(source), source);
  }

  /** EVALSHA: the first argument is the SHA-1 of a script. */
  evaluateKnown(request: ScriptRequest): void {
    if (this.control.continue(request.reply)) return;
    const sha = request.args[1] as string;
    const script = this.store.find(sha) ?? this.store.find(sha.toLowerCase());
    if (script === undefined) {
      throw new CommandError('NOSCRIPT No matching script. Please use EVAL.');
    }
    this.#run(request, script.sha, script.source);
  }

  /** Whether a call of EVALSHA needs no log entry, because its script can only read. */
  needsNoLog(args: readonly string[]): boolean {
    const script = this.store.find(args[1] ?? '');
    if (script === undefined || this.store.needsUse(script)) return false;
    return (script.onlyReads ??= onlyReads(script.source, this.#options.commands()));
  }

  /**
   * Whether a call of a script or function may read the clock. A node that lags does not know all
   * scripts yet, so an unknown one may.
   */
  mayCallTime(command: string, subject: string): boolean {
    if (command === 'eval' || command === 'eval_ro') return callsTime(subject);
    if (command.startsWith('fcall')) {
      return this.functions.find(subject, newestRevision)?.callsTime !== false;
    }
    const script = this.store.find(subject) ?? this.store.find(subject.toLowerCase());
    return script === undefined || (script.callsTime ??= callsTime(script.source));
  }

  /** Whether the script or function of a call of EVAL, EVALSHA or FCALL declares `no-writes`. */
  declaresNoWrites(command: string, subject: string): boolean {
    if (command === 'fcall') {
      return (
        this.functions.find(subject, newestRevision)?.info.flags.includes('no-writes') === true
      );
    }
    const source = command === 'eval' ? subject : this.store.find(subject.toLowerCase())?.source;
    return source !== undefined && hasNoWritesFlag(source);
  }

  /** FCALL: the first argument names a function. */
  callFunction(request: ScriptRequest): void {
    if (this.control.continue(request.reply)) return;
    const { args, reply, isReadOnly } = request;
    const name = args[1] as string;
    const found = this.functions.find(name, request.context.keyspace.revision);
    if (found === undefined) throw new CommandError('ERR Function not found');
    const keyCount = keyCountOf(args, badKeyCount);
    const { flags } = found.info;
    if (isReadOnly && !flags.includes('no-writes')) {
      throw new CommandError('ERR Can not execute a script with write flag using *_ro command.');
    }
    const call = this.#callOf(request, keyCount, flags, found.name);
    this.#ran(request, call, found.name, this.#machine().callFunction(found.library, call, reply));
  }

  /** SCRIPT LOAD. Returns the SHA-1. */
  load(source: string, rules: Revision): string {
    const sha = sha1(source);
    this.#compiled.get(sha, source, luaRevision(rules));
    this.store.load(sha, source);
    return sha;
  }

  #run(request: ScriptRequest, sha: string, source: string): void {
    const keyCount = keyCountOf(request.args);
    const rules = request.context.keyspace.revision;
    const script = this.#compiled.get(sha, source, luaRevision(rules));
    // A read runs on one node only, so it must not change replicated state.
    if (!request.isReadOnly) {
      this.store.used(sha, source, rules >= revision.second);
    }
    const call = this.#callOf(request, keyCount, script.flags, sha);
    this.#ran(request, call, null, this.#machine().run(script, call, request.reply));
  }

  #ran(
    { args }: ScriptRequest,
    { host }: EngineCall,
    functionName: string | null,
    units: number,
  ): void {
    const { isLogged, time } = this.#surroundings.executor;
    this.work.done(isLogged, units);
    if (isLogged) time.charge(units, host.seenUs);
    if (!this.#machine().isPaused) return;
    // A read begins again in the log.
    if (!isLogged) this.#machine().abandon();
    else this.control.paused({ number: this.#entryIndex, functionName, args, host }, units);
    throw commandPaused;
  }

  /** @param flags null when the script declares none */
  #callOf(
    { context, args, isReadOnly }: ScriptRequest,
    keyCount: number,
    flags: readonly string[] | null,
    name: string,
  ): EngineCall {
    const writesNothing = isReadOnly || flags?.includes('no-writes') === true;
    const isMemoryFull =
      this.isMemoryFull && !writesNothing && flags?.includes('allow-oom') !== true;
    if (isMemoryFull && flags !== null) throw new CommandError(outOfMemory);
    if (this.isReplica && !writesNothing && flags !== null) {
      throw new CommandError('READONLY Can not run script with write flag on readonly replica.');
    }
    const seed = context.random() * 2 ** 32;
    const { executor, features, slots, subscribers, onPublished, local } = this.#surroundings;
    const { isLogged } = executor;
    const logged = subscribers.areTooMany ? null : subscribers;
    const host = new ScriptCommandsHost({
      context,
      timeUs: executor.timeOfScript(slots),
      commands: this.#callable,
      slots: slots.hasAllKeys ? null : slots,
      isReadOnly: writesNothing,
      isMemoryFull,
      isReplica: this.isReplica,
      hasSearch: features.has('indexes'),
      observer: this.#observer,
      publish: onPublished.emit,
      subscribers: isLogged ? logged : local.liveSubscribers(),
      log: this.#options.onLog ?? ignore,
      effects: this.effects,
      feeds: this.feeds,
      user: this.#user,
      viewer: context.keyspace.revision >= revision.ninth || !isLogged ? this.#user : null,
      access: this.#access,
      onDenied: this.onDenied.emit,
    });
    const keys = args.slice(3, 3 + keyCount);
    const rules = context.keyspace.revision;
    const limits = this.work.limitsOf(isLogged, () => local.mayMoveToLog(args), rules);
    if (limits === null) throw commandPaused;
    this.#observer?.scriptBegins?.(name, keys, context.db.index);
    const { budget, pauseAfter } = limits;
    return {
      keys,
      args: args.slice(3 + keyCount),
      host,
      budget,
      pauseAfter,
      seed,
      name,
      revision: luaRevision(rules),
    };
  }

  #machine(): ScriptVm {
    return (this.#vm ??= new ScriptVm({ module: this.#options.lua(), redisVersion }));
  }
}

const ignore = (): void => undefined;

function keyCountOf(args: readonly string[], malformed?: CommandError): number {
  const count = integerArgument(args[2] as string, malformed);
  if (count > args.length - 3) {
    throw new CommandError("ERR Number of keys can't be greater than number of args");
  }
  if (count < 0) throw new CommandError("ERR Number of keys can't be negative");
  return Number(count);
}
