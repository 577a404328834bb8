import { CommandError, defaultEncodingLimits, refusalOfSize, runWithRoom } from '@kiwi/commands';
import type {
  Blocking,
  CommandContext,
  DataCommand,
  EncodingLimits,
  CommandCapacity,
} from '@kiwi/commands';
import type { Keyspace } from '@kiwi/keyspace';
import { NullReply } from '@kiwi/resp-protocol';
import type { ReplyLimit, ReplySink } from '@kiwi/resp-protocol';
import type { Shard } from '@kiwi/sharding';
import type { CommandChecks } from './command-checks.ts';
import { commandPaused } from './command-paused.ts';
import { CommandTime } from './command-time.ts';
import type { EffectRecorder } from './effects/effect-recorder.ts';
import { EntryRandom } from './entry-random.ts';
import { tokenCallsAt, tokenFrame } from './entry/token-frame.ts';
import type { ExecutionObserver } from './execution-observer.ts';
import { ApplyPosition } from './faults/apply-position.ts';
import { errorLineOf } from './faults/error-line.ts';
import type { CommandFaultListener } from './faults/error-line.ts';
import type { FeedRecorder } from './feeds/feed-recorder.ts';
import { likelyFirstKey } from './first-key.ts';
import { LoggedCapacity } from './memory/logged-capacity.ts';
import { ownCapacity, unlimitedMemory } from './memory/own-capacity.ts';
import type { NodeMemory } from './memory/own-capacity.ts';
import { ReplyCapacity } from './memory/reply-capacity.ts';
import { PendingReplies } from './pending-replies.ts';
import type { RewindableReply } from './rewindable-reply.ts';
import type { ScriptWork } from './script-work.ts';

/** What a command waits for; see `Blocking`. */
export interface WaitRequest {
  readonly keys: readonly string[];
  readonly timeoutMs: number;
  /** Arguments for the next run. Null: the command's own. */
  readonly args: readonly string[] | null;
}

type Checks = Pick<CommandChecks, 'refusalOf' | 'refusalInLog'>;

/** By default, every command may run, and memory has no limit. */
interface ExecutorOptions {
  readonly checks?: Checks;
  readonly memory?: NodeMemory;
  readonly scriptWork?: ScriptWork | undefined;
  readonly onFault?: CommandFaultListener;
}

const noChecks: Checks = { refusalOf: () => null, refusalInLog: () => null };

/**
 * Runs data commands on the keyspace: writes with the entry's time and random numbers, reads with
 * the leader's clock. Commands access the keyspace nowhere else.
 */
export class Executor {
  private readonly keyspace: Keyspace;
  private readonly context: CommandContext & { encodingLimits: Readonly<EncodingLimits> };
  private readonly entryRandom = new EntryRandom();
  private readonly readRandom = new EntryRandom();
  private random = this.readRandom;
  private readonly onFault: CommandFaultListener;
  private observer: ExecutionObserver | null = null;
  private effects: EffectRecorder | null = null;
  private feedRecorder: FeedRecorder | null = null;
  private isInTransaction = false;
  private readonly checks: Checks;
  private readonly scriptWork: ScriptWork | null;
  /** The memory that logged commands may take. */
  readonly capacity: LoggedCapacity;
  readonly replyCapacity: ReplyCapacity;
  private readonly ownCapacity: CommandCapacity;
  readonly position = new ApplyPosition();
  readonly time: CommandTime;
  // Only the executor changes these three. Each command reads some, so they have no getters.
  /** Whether the last command has paused, so that it must run again; see {@link commandPaused}. */
  isPaused = false;
  /** Whether the last command runs on every node, because it is logged. */
  isLogged = false;
  /** The text of the last KIWI.AFTER in the running entry, or empty. No result depends on it. */
  messagesAfter = '';
  /** The arguments of the logged command that has paused, or null. */
  private pausedArgs: readonly string[] | null = null;
  /** Whether the running logged command has paused before. */
  private isContinued = false;
  private replyMark = 0;
  /** The reply of the running command. Null on nodes other than its client's. */
  private clientReply: RewindableReply | null = null;
  private readonly nullReply = new NullReply();
  private readonly pending: PendingReplies;
  private wait: WaitRequest | null = null;
  private readonly block: Blocking['block'] = (keys, timeoutMs, args) => {
    this.wait = { keys, timeoutMs, args: args ?? null };
  };

  constructor(keyspace: Keyspace, options: ExecutorOptions = {}) {
    const { memory = unlimitedMemory } = options;
    this.keyspace = keyspace;
    this.checks = options.checks ?? noChecks;
    this.scriptWork = options.scriptWork ?? null;
    this.onFault = options.onFault ?? (() => undefined);
    this.replyCapacity = new ReplyCapacity(() => memory.unsentReplies());
    this.ownCapacity = ownCapacity(memory, this.replyCapacity);
    this.capacity = new LoggedCapacity(keyspace);
    this.pending = new PendingReplies(keyspace, this.replyCapacity);
    const db = keyspace.databases[0];
    if (db === undefined) throw new Error('a keyspace has at least one database');
    const random = () => this.random.next();
    const encodingLimits = defaultEncodingLimits;
    this.context = {
      db,
      keyspace,
      nowMs: 0,
      random,
      encodingLimits,
      blocking: null,
      effects: null,
      isReplyKept: false,
      isRepeating: false,
      capacity: this.ownCapacity,
    };
    this.time = new CommandTime(keyspace, this.context);
  }

  /** Sets the limits by which OBJECT ENCODING reports encodings. The object may change later. */
  useEncodingLimits(limits: Readonly<EncodingLimits>): void {
    this.context.encodingLimits = limits;
  }

  /** Records the effects of logged commands from now on; null stops it. */
  recordEffects(recorder: EffectRecorder | null): void {
    this.effects = recorder;
    this.context.effects = recorder;
  }

  /** Null while there is no feed. */
  get feeds(): FeedRecorder | null {
    return this.feedRecorder;
  }

  recordFeeds(recorder: FeedRecorder | null): void {
    this.feedRecorder = recorder;
  }

  /** Applies KIWI.AFTER. */
  publishAfter(positions: string): void {
    this.messagesAfter = positions;
  }

  /**
   * The effects of the commands until {@link endTransaction} belong together, and their scripts
   * share one limit of work.
   */
  beginTransaction(): void {
    this.time.transactionUs = this.time.nextLogged();
    this.scriptWork?.transactionBegins();
    this.effects?.beginTransaction();
    this.isInTransaction = true;
  }

  endTransaction(): void {
    this.scriptWork?.transactionEnds();
    this.effects?.endTransaction();
    this.isInTransaction = false;
    this.time.transactionUs = 0;
    this.endStep();
  }

  /** States whether the next commands are those of a followed server. */
  repeat(isRepeating: boolean): void {
    this.context.isRepeating = isRepeating;
  }

  /** Sets the observer of this node's commands. */
  observe(observer: ExecutionObserver): void {
    this.observer = observer;
  }

  /**
   * Sets clock and randomness for the commands of one log entry. A timestamp before the last one
   * leaves the clock unchanged.
   */
  beginEntry(timestampMs: number, seed: number, microsecond = 0): void {
    this.time.beginEntry(timestampMs, microsecond);
    this.entryRandom.reseed(seed);
    this.messagesAfter = '';
  }

  /** Forgets a logged command that has paused, because the state is replaced. */
  forgetPaused(): void {
    this.isPaused = false;
    this.pausedArgs = null;
    this.isInTransaction = false;
    this.time.owedUs = this.time.transactionUs = 0;
  }

  /** Forgets a read that has paused, because it will run elsewhere. */
  forgetRead(): void {
    this.isPaused = false;
    this.keyspace.clock.tickWanted = false;
  }

  /** What TIME returns within the script that begins now, in Unix microseconds. */
  timeOfScript(shard: Shard): number {
    if (!this.isLogged) return this.time.nextLocal(this.context.nowMs * 1000);
    return this.time.turnOf(
      shard,
      this.isInTransaction ? this.time.transactionUs : this.time.nextLogged(),
    );
  }

  /**
   * Sets the clock for reads at a read index.
   * @param clockMs the leader's clock of the read index; null: the last entry's timestamp
   * @param seed for commands such as RANDOMKEY; may differ between nodes
   */
  beginReads(clockMs: number | null, seed: number): void {
    this.time.beginReads(clockMs);
    this.readRandom.reseed(seed);
  }

  /**
   * Whether the last read found a key that is expired by the leader's clock but not yet by the
   * log's. Its reply must be held back until an entry with a later timestamp is applied. Otherwise
   * a failover to a slower clock could bring the key back.
   */
  get tickWanted(): boolean {
    return this.keyspace.clock.tickWanted;
  }

  /** Removes the reply of the last command that {@link runFor} ran. */
  takeBack(reply: RewindableReply): void {
    reply.rewind(this.replyMark);
  }

  /**
   * Announces a command that is about to run. Call it for several commands, then {@link prefetch},
   * so that the data of their first keys is loaded from memory in parallel. It only affects speed.
   */
  expect(db: number, args: readonly string[]): void {
    const hasToken = args.length > tokenCallsAt && args[0] === tokenFrame;
    if (hasToken) this.keyspace.tokensOf(db).expect(args[1] as string);
    const key = hasToken ? args[tokenCallsAt + 1] : likelyFirstKey(args);
    if (key !== undefined) this.keyspace.databases[db]?.expect(key);
  }

  warm(): void {
    this.keyspace.warm();
  }

  /** The clock of the current reads or entry, in Unix ms. */
  get nowMs(): number {
    return this.keyspace.clock.nowMs;
  }

  /** Runs a logged command that has no client. */
  write(command: DataCommand, args: readonly string[], db: number, reply: ReplySink): void {
    this.runFor(command, args, db, null, true, reply);
  }

  /** Runs a command that only reads, on this node alone. */
  read(command: DataCommand, args: readonly string[], db: number, reply: RewindableReply): void {
    this.runFor(command, args, db, reply, false);
  }

  /** The reads share one limit of work, and {@link takeBack} removes all their replies. */
  readTogether(reply: RewindableReply, reads: () => void): void {
    const mark = reply.mark();
    this.scriptWork?.transactionBegins();
    reads();
    this.scriptWork?.transactionEnds();
    this.replyMark = mark;
  }

  /**
   * Runs a command. Reads have their own random numbers, because all nodes must draw the entry's
   * numbers in the same way.
   * @param client the place for the reply; null on nodes other than the client's
   * @throws an unexpected exception of a logged command. The state is then unfit for any use.
   */
  runFor(
    command: DataCommand,
    args: readonly string[],
    db: number,
    client: RewindableReply | null,
    logged: boolean,
    reply: ReplySink = client ?? this.nullReply,
  ): void {
    if (logged !== this.isLogged) this.turnTo(logged);
    this.isPaused = false;
    this.keyspace.lookups.weight = logged ? 0 : 1;
    this.clientReply = client;
    const mark = (this.replyMark = client === null ? 0 : client.mark());
    const refusal = logged
      ? this.admit(command, args, this.pausedArgs === args)
      : this.checks.refusalOf(command, args);
    if (refusal !== null) return reply.error(refusal);
    if (logged) this.pausedArgs = null;
    this.run(command, args, db, reply, client, mark, logged ? this.effects : null);
    if (!logged) return;
    if (this.isPaused) this.pausedArgs = args;
    this.endStep();
    this.keyspace.makeRoom();
    this.position.commandEnds();
  }

  /**
   * Runs a command from the handler of a logged one. If it pauses, so does the outer command.
   * The observer sees it as a command of the outer one's client.
   *
   * @param limit for the reply of this command
   */
  runWithin(
    command: DataCommand,
    args: readonly string[],
    db: number,
    reply: RewindableReply,
    limit: ReplyLimit | null,
  ): void {
    const refusal = this.admit(command, args, this.isContinued);
    if (refusal !== null) return reply.error(refusal);
    // A script has no effects of its own.
    const effects = command.runsScript === true ? null : this.effects;
    reply.limit = limit;
    this.run(command, args, db, reply, reply, reply.mark(), effects);
    reply.limit = null;
    if (this.isPaused) throw commandPaused;
    this.keyspace.makeRoom();
  }

  private turnTo(logged: boolean): void {
    this.isLogged = logged;
    this.random = logged ? this.entryRandom : this.readRandom;
    this.context.capacity = logged ? this.capacity : this.ownCapacity;
  }

  /** @param kept the reply if anybody keeps it. A handler that throws leaves nothing in it. */
  private run(
    command: DataCommand,
    args: readonly string[],
    db: number,
    reply: ReplySink,
    kept: RewindableReply | null,
    mark: number,
    effects: EffectRecorder | null,
  ): void {
    const { context, pending, clientReply: client } = this;
    context.db = this.keyspace.databases[db] as CommandContext['db'];
    if (client !== null) this.observer?.begin(command, args, client);
    else this.observer?.beginReplicated(command, args);
    // The effects of a command that continues belong to those before its pause.
    if (effects !== null && !this.isContinued) effects.begin(command, args);
    const limited = reply === client ? client : null;
    try {
      if (limited !== null) {
        if (this.isLogged) pending.writeBegins(limited, this.replyMark);
        else pending.readBegins(limited, this.replyMark, command, args, context.db);
      }
      if (this.keyspace.hasSizeLimits || this.capacity.exceedsMaxmemory)
        this.checkSize(command, args);
      runWithRoom(command, context, args, reply);
      this.feedRecorder?.commandEnded(this.wait === null);
      if (limited !== null) {
        pending.written(limited);
        pending.end(limited);
      }
      effects?.end(command, args, context.db);
    } catch (error) {
      if (limited !== null) pending.end(limited);
      if (kept?.limit) kept.limit = null;
      kept?.rewind(mark);
      if (error === commandPaused) this.isPaused = true;
      else {
        effects?.failed();
        reply.error(this.failed(command, error));
      }
    }
    if (client === null) return this.observer?.endReplicated(args, this.isPaused);
    const runsAgain = this.isPaused || this.wait !== null || (!this.isLogged && this.tickWanted);
    if (runsAgain) this.observer?.suspend(args, client);
    else this.observer?.end(command, args, client);
  }

  /** Tells the observer of an error in the reply that {@link runWithin} was given. */
  failedWithin(line: string): void {
    if (this.clientReply !== null) this.observer?.failed(line);
  }

  /**
   * Runs a logged command that may wait, on any node.
   * @param reply null on nodes other than the client's
   * @returns what the command waits for, or null when it has replied
   */
  runBlocking(
    command: DataCommand,
    args: readonly string[],
    db: number,
    reply: RewindableReply | null,
    isRetry: boolean,
    { grant, took }: Pick<Blocking, 'grant' | 'took'>,
  ): WaitRequest | null {
    this.context.blocking = { isRetry, block: this.block, grant, took };
    this.runFor(command, args, db, reply, true);
    this.context.blocking = null;
    const wait = this.wait;
    this.wait = null;
    return wait;
  }

  /** Begins a logged command. Returns an error line instead if it must not run. */
  private admit(
    command: DataCommand,
    args: readonly string[],
    isContinued: boolean,
  ): string | null {
    const { position } = this;
    this.isContinued = isContinued;
    position.commandBegins(command.name, isContinued);
    const refusal = this.checks.refusalInLog(command, args, position);
    if (refusal !== null) position.commandEnds();
    return refusal;
  }

  /** Throws if a command needs more memory than the logged limits allow. */
  private checkSize(command: DataCommand, args: readonly string[]): void {
    const context = this.context;
    const refusal = this.keyspace.hasSizeLimits ? refusalOfSize(context, command, args) : null;
    if (refusal !== null) throw new CommandError(refusal);
    if (this.capacity.exceedsMaxmemory && !this.isInTransaction)
      this.capacity.admit(command, context);
  }

  /**
   * A step of the feeds and the clock is a command, a script or a transaction, on every member
   * alike. A pause does not end it.
   */
  private endStep(): void {
    if (this.isInTransaction || this.pausedArgs !== null) return;
    this.feedRecorder?.endStep();
    if (this.time.owedUs === 0) return;
    this.time.settle();
    this.time.continueEntry();
  }

  /** Ends a command that has thrown, and returns its reply. */
  private failed(command: DataCommand, error: unknown): string {
    this.feedRecorder?.commandEnded(!(error instanceof CommandError));
    return errorLineOf(command, error, this.isLogged, this.keyspace.revision, this.onFault);
  }
}
