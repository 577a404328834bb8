import { denialText, permittedPatternsOf, seesMessage } from '@kiwi/access-control';
import type { AccessCheck, Denial, FeedPrefixOf, User } from '@kiwi/access-control';
import {
  CommandError,
  defaultEncodingLimits,
  feedKeysIn,
  keyedIn,
  fitsArity,
  hasExtraWord,
  refusalOfSize,
  runWithRoom,
} from '@kiwi/commands';
import type { CommandContext, CommandInfo, DataCommand } from '@kiwi/commands';
import { revision } from '@kiwi/keyspace';
import type { ReplySink } from '@kiwi/resp-protocol';
import { DeferredReply } from '@kiwi/scripting';
import type { ScriptHost, ScriptReply } from '@kiwi/scripting';
import { timeReply } from '../command-time.ts';
import type { EffectRecorder } from '../effects/effect-recorder.ts';
import type { FeedRecorder } from '../feeds/feed-recorder.ts';
import { outOfMemory } from '../memory/logged-capacity.ts';
import { droppedReply, writeReplyBytesMax } from '../memory/write-replies.ts';
import type { Publication } from '../sessions/publication.ts';
import { refusalInShard } from '../shards/call-slot.ts';
import type { ScriptSlots } from '../shards/call-slot.ts';
import { readOnlyReplica } from './callable-commands.ts';
import type { CallableCommand, CallableCommands } from './callable-commands.ts';
import { scriptInfo, waitAofArguments, waitArguments } from './script-info.ts';
import { answerPubSub, isPubSubQuestion, receiversOf, tooManyNames } from './script-pubsub.ts';
import type { ScriptSubscribers } from './script-pubsub.ts';

const noSearch =
  'ERR This Redis command is not allowed from script, because each member builds its indexes in its own time. Use MULTI';
const notAllowed = 'ERR This Redis command is not allowed from script';
const differsByMember = `${notAllowed}: every member of the cluster runs the script, and they could get different replies`;

/**
 * Observes the commands that scripts call, for statistics and client-side caching. It must not
 * change replicated state.
 */
export interface ScriptCallObserver {
  /** @param name the SHA-1 of the script, or the name of the function */
  scriptBegins?(name: string, keys: readonly string[], db: number): void;
  /** @returns whether the script runs for a client of this node */
  begin(command: CommandInfo, args: readonly string[]): boolean;
  end(command: CommandInfo, args: readonly string[], isFailed: boolean): void;
  /** The command was refused before it began. */
  rejected(command: CommandInfo): void;
}

export interface ScriptCommandsOptions {
  readonly context: CommandContext;
  /** What TIME returns throughout the script, in Unix microseconds. */
  readonly timeUs: number;
  readonly commands: CallableCommands;
  /** Null while one shard has all keys. */
  readonly slots: ScriptSlots | null;
  readonly isReadOnly: boolean;
  /**
   * Whether memory is full. Until its first write, the script may then only call commands that need
   * no more memory.
   */
  readonly isMemoryFull: boolean;
  /** Whether writes are refused, because the cluster follows a Redis. */
  readonly isReplica: boolean;
  /** Whether the log has ever had an index. */
  readonly hasSearch: boolean;
  readonly publish: (publication: Publication) => void;
  readonly subscribers: ScriptSubscribers;
  readonly log: (level: number, text: string) => void;
  readonly observer: ScriptCallObserver | null;
  readonly effects: EffectRecorder | null;
  readonly feeds: FeedRecorder | null;
  /** The user whose permissions apply to the script. Null: no restrictions. */
  readonly user: User | null;
  /** The user who must not see the names of other keys. It is null under older rules. */
  readonly viewer: User | null;
  readonly access: AccessCheck;
  readonly onDenied: (denial: Denial) => void;
}

/** Runs the commands that one script calls. */
export class ScriptCommandsHost implements ScriptHost {
  readonly #context: CommandContext;
  readonly #options: ScriptCommandsOptions;
  #deferred: DeferredReply | null = null;
  #hasWritten = false;
  /** What TIME has returned, or 0 if the script has not called it. */
  seenUs = 0;

  constructor(options: ScriptCommandsOptions) {
    this.#options = options;
    const { db, keyspace, nowMs, random, capacity, effects = null } = options.context;
    // OBJECT ENCODING uses this node's limits, and commands never block inside a script.
    this.#context = {
      db,
      keyspace,
      nowMs,
      random,
      encodingLimits: defaultEncodingLimits,
      blocking: null,
      isInScript: true,
      isRepeating: keyspace.revision >= revision.fourth && options.context.isRepeating === true,
      unpaidWork: 0,
      effects,
      capacity,
      permittedPatternsOf:
        options.viewer === null ? undefined : permittedPatternsOf(options.viewer),
    };
  }

  /** Whether the script has called a write command. */
  get hasWritten(): boolean {
    return this.#hasWritten;
  }

  call(args: readonly string[], reply: ScriptReply): void {
    const command = this.#resolve(args);
    if (command === undefined) {
      const isSearch = this.#options.hasSearch && /^ft\./i.test(args[0] as string);
      reply.error(isSearch ? noSearch : 'ERR Unknown Redis command called from script');
      return;
    }
    const refusal = this.#refusalOf(command, args);
    if (refusal === null) {
      this.#run(command, args, reply);
      return;
    }
    this.#options.observer?.rejected(command.info);
    reply.error(refusal);
  }

  isAllowed(args: readonly string[]): boolean | null {
    const { user } = this.#options;
    const command = this.#resolve(args);
    if (command === undefined) return null;
    const info = keyedIn(this.#context.keyspace.revision, command.info);
    return user === null || this.#check(user, info, args) === null;
  }

  fitsArity(args: readonly string[]): boolean {
    const command = this.#resolve(args);
    return command !== undefined && this.#fits(command, args);
  }

  log(level: number, text: string): void {
    this.#options.log(level, text);
  }

  #check(user: User, command: CommandInfo, args: readonly string[]): Denial | null {
    const { keyspace, db } = this.#context;
    // Before there were feeds, their keys were like any other.
    const feeds: FeedPrefixOf | null =
      keyspace.revision < revision.fourth ? null : (key) => keyspace.feeds.prefixOf(key);
    const readersChangeFeeds = keyspace.revision < revision.sixth;
    return this.#options.access.denialOf(user, command, args, db.index, feeds, readersChangeFeeds);
  }

  #fits({ arity, info }: CallableCommand, args: readonly string[]): boolean {
    if (fitsArity(arity, args.length)) return true;
    return this.#context.keyspace.revision >= revision.seventh && hasExtraWord(info, args);
  }

  get #isFirstRevision(): boolean {
    return this.#context.keyspace.revision < revision.second;
  }

  #resolve(args: readonly string[]): CallableCommand | undefined {
    const command = this.#options.commands.resolve(args);
    if (command === undefined || command.revision > this.#context.keyspace.revision) {
      return undefined;
    }
    // The table also knows a subcommand by its full name, such as `object|encoding`.
    const isFullName = command.isSubcommand && (args[0] as string).includes('|');
    return isFullName && !this.#isFirstRevision ? undefined : command;
  }

  /** The error line if a known command must not run, else null. */
  #refusalOf(command: CallableCommand, args: readonly string[]): string | null {
    const { isReadOnly, isMemoryFull, isReplica, slots } = this.#options;
    const { db, keyspace } = this.#context;
    const { data } = command;
    const info = keyedIn(keyspace.revision, command.info);
    if (!this.#fits(command, args)) {
      return 'ERR Wrong number of args calling Redis command from script';
    }
    // Later releases of Redis allow WAITAOF, but COMMAND has the flags of 7.2.
    if (command.isForbidden && (info.name !== 'waitaof' || this.#isFirstRevision))
      return notAllowed;
    if (command.isNodeSpecific) return this.#isFirstRevision ? notAllowed : differsByMember;
    const denial = this.#denialOf(info, args);
    if (denial !== null) return denial;
    if (isReadOnly && this.#hasEffects(command)) {
      return 'ERR Write commands are not allowed from read-only scripts.';
    }
    if (isReplica && command.isWrite && feedKeysIn(keyspace, info, args).length === 0)
      return readOnlyReplica;
    // A script that has already written may continue, because half of its changes would be useless.
    if (isMemoryFull && !this.#hasWritten && command.needsMemory) {
      // HIMPORT PREPARE, which is no write, needs memory from the eighth revision on.
      if (command.isWrite || keyspace.revision >= revision.eighth) return outOfMemory;
    }
    const misplaced =
      slots === null ? null : refusalInShard(slots, db.index, info, args, keyspace.revision);
    if (misplaced !== null || data === null || !keyspace.hasSizeLimits) return misplaced;
    return refusalOfSize(this.#context, data, args);
  }

  #hasEffects({ isWrite, publishes }: CallableCommand): boolean {
    return isWrite || (publishes && this.#context.keyspace.revision >= revision.fourth);
  }

  /** Why the script's user may not run a command, as an error line. Null if it is allowed. */
  #denialOf(command: CommandInfo, args: readonly string[]): string | null {
    const { user, access, onDenied } = this.#options;
    if (user === null) return null;
    const db = this.#context.db.index;
    const denial = this.#check(user, command, args);
    if (denial === null) return access.optionDenialOf(user, command, args, db);
    onDenied(denial);
    return `ERR ACL failure in script: ${denialText(denial, user, command)}`;
  }

  #run(command: CallableCommand, args: readonly string[], reply: ScriptReply): void {
    const { observer } = this.#options;
    const { info, data, work } = command;
    if (work !== null) reply.charge(work(this.#context, args, data as DataCommand));
    const { lookups } = this.#context.keyspace;
    const { weight } = lookups;
    const isCounted = observer?.begin(info, args) === true;
    if (isCounted) lookups.weight = command.isRead ? 1 : 0;
    this.#context.unpaidWork = 0;
    try {
      if (data === null) this.#runSessionCommand(info.name, args, reply);
      else if (command.isWrite) this.#write(data, args, reply, command.needsMemory);
      else this.#handle(data, args, reply);
    } finally {
      lookups.weight = weight;
    }
    if (isCounted) observer?.end(info, args, reply.errorLine !== null);
    if (this.#context.unpaidWork > 0) reply.charge(this.#context.unpaidWork);
  }

  /**
   * Runs a write to its end before Lua takes the reply, because Lua may run out of memory or work
   * meanwhile.
   */
  #write(
    command: DataCommand,
    args: readonly string[],
    reply: ScriptReply,
    needsMemory: boolean,
  ): void {
    this.#hasWritten = true;
    const deferred = (this.#deferred ??= new DeferredReply());
    deferred.start(reply.protocol, writeReplyBytesMax(this.#context));
    const { effects, feeds } = this.#options;
    feeds?.takeWork();
    this.#handle(command, args, deferred, effects, needsMemory);
    if (feeds !== null)
      this.#context.unpaidWork = (this.#context.unpaidWork ?? 0) + feeds.takeWork();
    this.#context.keyspace.makeRoom();
    if (deferred.isDropped) reply.error(droppedReply);
    else deferred.writeTo(reply);
  }

  #handle(
    command: DataCommand,
    args: readonly string[],
    reply: ReplySink,
    effects: EffectRecorder | null = null,
    needsMemory = false,
  ): void {
    effects?.begin(command, args);
    try {
      runWithRoom(command, this.#context, args, reply, needsMemory);
      effects?.end(command, args, this.#context.db);
      this.#options.feeds?.commandEnded(true);
    } catch (error) {
      effects?.failed();
      this.#options.feeds?.commandEnded(!(error instanceof CommandError));
      if (!(error instanceof CommandError)) throw error;
      reply.error(error.message);
    }
  }

  /** Runs the connection commands that make sense within a script. */
  #runSessionCommand(name: string, args: readonly string[], reply: ScriptReply): void {
    const { keyspace } = this.#context;
    const [, first = '', second = ''] = args;
    switch (name) {
      case 'ping':
        if (args.length > 1) reply.bulk(first);
        else reply.simple('PONG');
        return;
      case 'echo':
        reply.bulk(first);
        return;
      case 'time':
        this.seenUs = this.#options.timeUs;
        reply.array(2);
        for (const part of timeReply(this.seenUs)) reply.bulk(part);
        return;
      case 'select': {
        const db = /^\d+$/.test(first) ? keyspace.databases[Number(first)] : undefined;
        if (db === undefined) reply.error('ERR DB index is out of range');
        else {
          this.#context.db = db;
          reply.ok();
        }
        return;
      }
      case 'publish':
      case 'spublish':
        this.#publish({ isSharded: name === 'spublish', channel: first, message: second }, reply);
        return;
      default:
        if (this.#isFirstRevision) reply.error(notAllowed);
        else this.#answerAboutServer(name, args, reply);
    }
  }

  #publish(publication: Publication, reply: ScriptReply): void {
    const { subscribers } = this.#options;
    if (subscribers === null) return reply.error(tooManyNames.message);
    const isCounted = this.#context.keyspace.revision >= revision.sixth;
    const receivers = isCounted ? receiversOf(subscribers, publication, reply) : 0;
    this.#options.publish(publication);
    reply.integer(receivers);
  }

  /** Answers questions about the server as far as every member has the same answer. */
  #answerAboutServer(name: string, args: readonly string[], reply: ScriptReply): void {
    const { keyspace } = this.#context;
    try {
      if (name === 'info') {
        reply.verbatim('txt', scriptInfo({ keyspace, isReplica: this.#options.isReplica }, args));
      } else if (name === 'wait') {
        // A script cannot wait, and the acknowledgements so far differ from member to member.
        waitArguments(args);
        reply.integer(0);
      } else if (name === 'waitaof') {
        waitAofArguments(args);
        reply.array(2);
        reply.integer(0);
        reply.integer(0);
      } else if (isPubSubQuestion(name) && keyspace.revision >= revision.sixth) {
        const { subscribers, viewer } = this.#options;
        const isShown = (channel: string) => viewer === null || seesMessage(viewer, channel);
        answerPubSub(subscribers, name, args, reply, isShown);
      } else reply.error(differsByMember);
    } catch (error) {
      if (!(error instanceof CommandError)) throw error;
      reply.error(error.message);
    }
  }
}
