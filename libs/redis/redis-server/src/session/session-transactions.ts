import { mapEntryBytes, NameSet, stringBytes, unshared } from '@kiwi/datatypes';
import { sumOf } from '@kiwi/kernel';
import { observedKeyBytes } from '@kiwi/state-machine';
import type { Step } from '@kiwi/coordinator';
import type { NodeView } from '../node-view.ts';
import type { Once } from '../once/once-arguments.ts';
import { redirectionOf } from './cluster-view.ts';
import type { RegisteredCommand } from './command-registry.ts';
import { changesSomething, loggedCallOf, ownFrame } from './logged-call.ts';
import { isTimedScript } from './logged-time.ts';
import { refusalOfOnceExec, refusalUnderOnce } from './once-calls.ts';
import { ownListing } from './own-listing.ts';
import { executeSessionCommand } from './session-command.ts';
import type { SessionCommand } from './session-command.ts';
import type { Session } from './session.ts';
import { queuedHeapBytes, selectedDatabase, TransactionQueue } from './transaction-queue.ts';

/** The maximum number of watched keys per connection. */
const watchedKeysMax = 2 ** 20;

export const notAMember = 'CLUSTERDOWN This node is not a member of a cluster';

/** An error line that says why this node serves no data, or null. */
export function refusalOfMember({ isMember, isDiverged }: NodeView): string | null {
  if (!isMember) return notAMember;
  return isDiverged === true ? 'CLUSTERDOWN This node has diverged, and must be rebuilt' : null;
}

const noFrame = Buffer.alloc(0);

/**
 * The transactions of one connection (Redis documentation, "Transactions"). Commands are checked
 * and queued here. EXEC submits them together, so that they form a contiguous part of one log
 * entry. Watched keys are replicated state; see `Watches` in `@kiwi/state-machine`.
 */
export class SessionTransactions {
  /** Whether EXEC is running a session command. */
  isRunning = false;
  /** Commands queued since MULTI. Null outside a transaction. Only this class changes it. */
  queued: TransactionQueue | null = null;
  private readonly session: Session;
  /** The number under which the replica knows the watched keys. Null when there are none. */
  private watcher: number | null = null;
  /** Each watched key once, behind the number of its database. */
  private watchedNames: NameSet | null = null;
  private watchedBytes = 0;
  private isWatchRefused = false;

  constructor(session: Session) {
    this.session = session;
  }

  /** Whether a transaction is open, so that commands are queued. */
  get isOpen(): boolean {
    return this.queued !== null;
  }

  /** The token of the open transaction. */
  get once(): Once | null {
    return this.queued === null ? null : this.queued.once;
  }

  /** The database of the next command. A queued SELECT counts. */
  get db(): number {
    return this.queued?.databaseAfter(this.session.db) ?? this.session.db;
  }

  /** The number of queued commands, or -1 outside a transaction. */
  get length(): number {
    return this.queued?.length ?? -1;
  }

  /** Size of the queued commands in bytes. */
  get bytes(): number {
    return this.queued?.bytes ?? 0;
  }

  /** The memory of the queued commands and the watched keys. */
  get memoryBytes(): number {
    return (this.queued?.memoryBytes ?? 0) + this.watchedBytes;
  }

  /** Whether EXEC would write or publish. */
  get changesSomething(): boolean {
    const queued = this.queued?.commands ?? [];
    return queued.some(({ command, args }) => changesSomething(this.session, command, args));
  }

  get watchedKeys(): number {
    return this.watchedNames?.size ?? 0;
  }

  get watched(): { readonly db: number; readonly key: string }[] {
    return [...(this.watchedNames ?? [])].map((name) => {
      const space = name.indexOf(' ');
      return { db: Number(name.slice(0, space)), key: name.slice(space + 1) };
    });
  }

  /** Runs MULTI. */
  begin(): void {
    const session = this.session;
    if (this.queued !== null) return session.refuse('ERR MULTI calls can not be nested');
    // Queued commands have been received but not run, so they count towards the query buffer.
    this.queued = new TransactionQueue(session.context.settings.queryBufferBytesMax);
    this.queued.failed = this.isWatchRefused;
    session.answer(() => session.reply.ok());
  }

  /** Queues ONCE as the first command. */
  cover(once: Once, command: RegisteredCommand, args: readonly string[]): void {
    this.queue(command, args, false);
    (this.queued as TransactionQueue).once = once;
  }

  /** Runs DISCARD. */
  discard(): void {
    const session = this.session;
    if (this.queued === null) return session.refuse('ERR DISCARD without MULTI');
    this.reset();
    this.confirm();
  }

  /** Runs EXEC. */
  execute(): void {
    const session = this.session;
    const queue = this.queued;
    if (queue === null) return session.refuse('ERR EXEC without MULTI');
    const refusal = this.refusalOf(queue);
    if (refusal !== null) {
      this.reset();
      session.refuse(refusal);
      return;
    }
    const watcher = this.watcher;
    this.dropQueue();
    this.dropWatcher();
    this.count(queue);
    session.destination.commit(queue, watcher);
  }

  /** Runs a connection command as a transaction of its own, with its ordinary reply. */
  runAlone(command: RegisteredCommand, args: readonly string[]): void {
    const session = this.session;
    const queue = new TransactionQueue(Infinity);
    queue.add({ command, args, frame: noFrame });
    this.count(queue);
    const steps = this.stepsOf(queue);
    const turnedBack = () => session.turnBacks?.command(args);
    const transaction = { steps, watcher: null, isImplicit: true, turnedBack };
    session.context.coordinator.transaction(session, transaction);
  }

  private count({ sent }: TransactionQueue): void {
    const session = this.session;
    for (const { command, args } of sent) {
      command.calls++;
      session.context.statistics.commandsProcessed++;
      const { monitors } = session.context.sessions;
      if (monitors.isActive) monitors.showCall(session, command, args);
    }
  }

  stepsOf(queue: TransactionQueue): Step[] {
    const session = this.session;
    return queue.steps(session.db, {
      refuse: ({ command, args }, db) => this.refusalInTransaction(command, args, db),
      logged: ({ command, args }) => loggedCallOf(session, command, args),
      listing: (command) => ownListing(session, command),
      isTimed: ({ command, args }) => command.isScripting && isTimedScript(session, command, args),
      own: ({ command, args }, db) => command.session?.stepInMulti?.(session, args, db),
      run: ({ command, args }) => this.runStep(command.session as SessionCommand, args),
    });
  }

  /** Runs a queued command about the server, at its place in EXEC. */
  runStep(command: SessionCommand, args: readonly string[]): void {
    this.isRunning = true;
    executeSessionCommand(this.session, command, args);
    this.isRunning = false;
  }

  /** EXEC itself was refused, which ends the transaction if there is one. */
  refuseExec(line: string): void {
    this.reset();
    this.session.refuse(abortedBecause(line));
  }

  /** Runs WATCH. */
  watch(keys: readonly string[]): void {
    const session = this.session;
    const { coordinator, memory } = session.context;
    if (this.isOpen) return session.refuse('ERR WATCH inside MULTI is not allowed');
    const named = new NameSet(keys.map((key) => `${session.db} ${key}`));
    const added = [...named].filter((name) => this.watchedNames?.has(name) !== true);
    const bytes = sumOf(added, watchedKeyBytes);
    const refusal =
      this.watchedKeys + added.length > watchedKeysMax
        ? `ERR a connection may watch ${watchedKeysMax} keys at most`
        : memory.accounts.watches.refusalOf(bytes);
    if (refusal !== null) {
      // A client that ignores this error must not run its transaction unguarded.
      this.isWatchRefused = true;
      session.refuse(refusal);
      return;
    }
    this.watchedNames ??= new NameSet();
    for (const name of added) this.watchedNames.add(unshared(name));
    this.watchedBytes += bytes;
    memory.held.watches += bytes;
    this.watcher ??= coordinator.nextWatcher();
    session.destination.watch(this.watcher, keys);
  }

  /** Makes the next EXEC fail as if a watched key had changed: no node knows the new watcher. */
  breakWatch(): void {
    this.releaseWatch();
    this.watcher = this.session.context.coordinator.nextWatcher();
  }

  /** Runs UNWATCH. */
  unwatch(): void {
    this.releaseWatch();
    this.confirm();
  }

  private confirm(): void {
    const session = this.session;
    session.answer(() => {
      session.reply.ok();
      session.tracking?.ended();
    });
  }

  /** Rejects a command when it arrives. If it belongs to a transaction, all of that fails. */
  reject(line: string): void {
    if (this.queued !== null) {
      this.queued.failed = true;
      this.queued.rejection ??= line;
    }
    this.session.refuse(line);
  }

  /**
   * Queues a command for EXEC, or rejects it.
   * @param isForThisNode false if it runs in another shard
   */
  queue(command: RegisteredCommand, args: readonly string[], isForThisNode: boolean): void {
    const session = this.session;
    const queue = this.queued as TransactionQueue;
    const frame = command.data === null ? noFrame : ownFrame(args, session.parser);
    const queued = { command, args, frame };
    const { accounts, held } = session.context.memory;
    const bytes = queuedHeapBytes(queued);
    const refusal =
      (queue.once && refusalUnderOnce(session, command, args)) ??
      (isForThisNode ? this.refusalToQueue(command) : null) ??
      (queue.hasRoom(queued) ? null : 'ERR the transaction is too large') ??
      accounts.transactions.refusalOf(bytes);
    if (refusal !== null) return this.reject(refusal);
    queue.add(queued);
    held.transactions += bytes;
    session.answer(() => session.reply.simple('QUEUED'));
  }

  /** Drops queued commands and watched keys, because the connection ends or is reset. */
  reset(): void {
    this.dropQueue();
    this.releaseWatch();
  }

  /** The user may have lost permissions since the command was queued. */
  private refusalInTransaction(
    command: RegisteredCommand,
    args: readonly string[],
    db: number,
  ): (() => void) | null {
    const { access, reply } = this.session;
    const line = access.isFree ? null : access.refusalInTransaction(command, args, db);
    return line === null ? null : () => reply.error(line);
  }

  private refusalToQueue(command: RegisteredCommand): string | null {
    const { memory } = this.session.context.coordinator;
    if (memory.refusal !== null && this.once === null) return memory.refusal;
    const suspension = command.write ? this.session.context.coordinator.suspension : null;
    return suspension?.writeRefusal ?? null;
  }

  /** An error line that says why EXEC must not run, or null. */
  private refusalOf(queue: TransactionQueue): string | null {
    const { context, isProxy } = this.session;
    // The client of a proxy got QUEUED from its own process, so it has seen no previous error.
    if (isProxy && queue.rejection !== null) return abortedBecause(queue.rejection);
    if (queue.failed) return 'EXECABORT Transaction discarded because of previous errors.';
    const ofMember = refusalOfMember(context.node);
    if (ofMember !== null) return ofMember;
    if (this.session.mode === 'redirect') {
      let { db } = this.session;
      for (const { command, args } of queue.commands) {
        if (command.info.name === 'select') db = selectedDatabase(args[1]) ?? db;
        const moved = command.data && redirectionOf(this.session, command, args, db);
        if (moved !== null) return moved;
      }
    }
    const { suspension, memory } = context.coordinator;
    if (queue.once !== null) {
      const refusal = refusalOfOnceExec(this.session, queue);
      if (refusal !== null) return abortedBecause(refusal);
      const lack = queue.once.refusal ?? memory.refusal;
      if (lack !== null) queue.once.refusal = abortedBecause(lack);
    } else if (memory.refusal !== null && queue.commands.some(({ command }) => command.denyOom)) {
      return abortedBecause(memory.refusal);
    }
    if (suspension === null || !queue.commands.some(({ command }) => command.write)) return null;
    return abortedBecause(suspension.writeRefusal);
  }

  releaseWatch(): void {
    this.session.destination.unwatch(this.watcher);
    this.dropWatcher();
  }

  private dropWatcher(): void {
    this.session.context.memory.held.watches -= this.watchedBytes;
    this.watcher = null;
    this.watchedNames = null;
    this.watchedBytes = 0;
    this.isWatchRefused = false;
  }

  private dropQueue(): void {
    this.session.context.memory.held.transactions -= this.queued?.memoryBytes ?? 0;
    this.queued = null;
  }
}

/** The replicated state holds a watched key, and so does its connection. */
function watchedKeyBytes(name: string): number {
  return observedKeyBytes(name) + stringBytes(name.length) + mapEntryBytes;
}

function abortedBecause(line: string): string {
  return `EXECABORT Transaction discarded because of: ${line.replace(/^ERR /, '')}`;
}
