import type { DataCommand } from '@kiwi/commands';
import { CommandSlab, encodeCommand } from '@kiwi/resp-protocol';
import { readingCall } from './client.ts';
import type { RegisteredCommand } from './command-registry.ts';
import { here } from './destination.ts';
import type { Destination, Route } from './destination.ts';
import { loggedCallOf, ownFrame } from './logged-call.ts';
import type { UnencodedCall } from './logged-call.ts';
import { isTimedScript } from './logged-time.ts';
import { onceCall, onceTransaction } from './once-calls.ts';
import { ownListing } from './own-listing.ts';
import { executeSessionCommand } from './session-command.ts';
import type { SessionCommand } from './session-command.ts';
import type { Session } from './session.ts';
import { steeringOf } from './steering.ts';
import type { TransactionQueue } from './transaction-queue.ts';

const slab = new CommandSlab();

/**
 * Runs all commands on this node: a data command goes to the coordinator, and a session command
 * runs in order with the other replies.
 */
export class LocalDestination implements Destination {
  readonly hasAllFeeds = true;
  protected readonly session: Session;

  constructor(session: Session) {
    this.session = session;
  }

  get unanswered(): number {
    return this.session.pending;
  }

  isFull(): boolean {
    return false;
  }

  redirects(): boolean {
    return this.session.mode === 'redirect' && this.session.context.node.clustered;
  }

  mayRedirect(command: RegisteredCommand): boolean {
    return command.write || !this.session.attributes.readOnly;
  }

  place(): Route {
    return here;
  }

  portableCall({ info, portableArgs, usesFieldsets }: RegisteredCommand, args: string[]): string[] {
    if (usesFieldsets) return this.session.fieldsets.portableCall(info.name, args);
    const reading = this.session.portKind === 'replica' ? readingCall(info, args) : null;
    return reading ?? portableArgs?.(args) ?? args;
  }

  execute(command: RegisteredCommand, args: string[]): void {
    if (command.data === null) this.runSession(command, args);
    else this.runData(command, args);
    // Counted after the call, as in Redis: INFO does not count itself, but CONFIG RESETSTAT does. A
    // command that may wait is counted when it has its reply.
    if (this.session.isBlocked) return;
    command.calls++;
    this.session.context.statistics.commandsProcessed++;
  }

  reject(command: RegisteredCommand, line: string): void {
    command.rejectedCalls++;
    if (command.info.name === 'exec') this.session.transactions.refuseExec(line);
    else this.session.transactions.reject(line);
  }

  watch(watcher: number, keys: readonly string[]): void {
    this.session.context.coordinator.watch(this.session, watcher, this.session.db, keys);
  }

  unwatch(watcher: number | null): void {
    if (watcher !== null) this.session.context.coordinator.unwatch(watcher);
  }

  commit(queue: TransactionQueue, watcher: number | null, turnedBack?: () => void): void {
    const { session } = this;
    if (queue.once !== null) {
      const steps = [{ ...onceTransaction(session, queue, watcher), db: session.db }];
      const transaction = { steps, watcher, checksWatch: true, isImplicit: true, turnedBack };
      return session.context.coordinator.transaction(session, transaction);
    }
    const steps = session.transactions.stepsOf(queue);
    const guard = queue.guard === null ? undefined : { args: queue.guard.args, db: session.db };
    session.context.coordinator.transaction(session, { steps, watcher, guard, turnedBack });
    if (queue.hasBarrier) session.waitForReplies();
  }

  answer(write: () => void): void {
    if (this.session.pending === 0) write();
    else this.session.context.coordinator.local(this.session, write);
  }

  holdUntilAnswered(): void {
    this.session.waitForReplies();
  }

  askToReach(route: string, position: number): boolean {
    const { context, subscriptions } = this.session;
    context.pubsub.waits.add(route, position, subscriptions.reached);
    return true;
  }

  /** Hands a data command to the coordinator. */
  protected submit(command: RegisteredCommand, args: string[], logged: UnencodedCall | null): void {
    const { session } = this;
    const data = command.data as DataCommand;
    if (logged !== null) {
      return this.submitLogged(logged, command.write || isTimedScript(session, command, args));
    }
    // A reader that is behind needs no wait, and so costs no log entry.
    if (command.mayBlock(args) && data.needsNoWait?.(session.context.keyspace, args) !== true) {
      session.wait.block(command, args);
      const frame = ownFrame(args, session.parser);
      return session.context.coordinator.blocking(session, data, args, session.db, frame);
    }
    const reading = command.write ? (command.readingForm?.(args) ?? null) : data;
    if (reading === null || (command.isScripting && isTimedScript(session, command, args))) {
      this.write(data, args);
    } else this.read(command.listsKeys ? ownListing(session, reading) : reading, args);
  }

  private runData(command: RegisteredCommand, args: string[]): void {
    const { session } = this;
    const { sessions, coordinator } = session.context;
    if (sessions.monitors.isActive) sessions.monitors.showCall(session, command, args);
    const steering = coordinator.longScripts.running === null ? null : steeringOf(command);
    if (steering !== null) return this.runInOrder(steering, args);
    const { once } = session;
    if (once !== null) return this.submit(command, args, onceCall(session, once, command, args));
    this.submit(command, args, session.access.isFree ? null : loggedCallOf(session, command, args));
  }

  private runSession(command: RegisteredCommand, args: string[]): void {
    const { session } = this;
    const logged = loggedCallOf(session, command, args);
    if (logged !== null) {
      this.submitLogged(logged, true);
      // Later commands may depend on the result.
      session.waitForReplies();
    } else this.runInOrder(command.session as SessionCommand, args);
    // Shown after the call: SELECT with the selected database, and EXEC after the commands that it
    // ran.
    const { monitors } = session.context.sessions;
    if (monitors.isActive) monitors.showCall(session, command, args);
  }

  private runInOrder(command: SessionCommand, args: string[]): void {
    const { session } = this;
    if (command.atOnce === true) {
      const { observer } = session.context;
      observer.begin(command, args, session.reply);
      command.run(session, args);
      observer.end(command, args, session.reply);
      return;
    }
    if (command.barrier === true && session.pending > 0) {
      session.gate.barrier = 'order';
      session.context.coordinator.local(session, () => {
        session.gate.barrier = null;
        executeSessionCommand(session, command, args);
      });
      return;
    }
    session.answer(() => executeSessionCommand(session, command, args));
  }

  private read(command: DataCommand, args: readonly string[]): void {
    const { session } = this;
    const { coordinator, settings } = session.context;
    const maxAgeMs = settings.readonlyMaxAgeMs;
    if (!session.attributes.readOnly || maxAgeMs === 0)
      return coordinator.read(session, command, args, session.db);
    // Such a read is answered at once, so only a flush can hold back the rest of its pipeline.
    if (session.isCongested()) session.flush();
    if (session.closed) return;
    coordinator.readRecent(session, command, args, session.db, maxAgeMs);
  }

  private write(command: DataCommand, args: string[]): void {
    const { session } = this;
    const { inline, frame, frameStart, frameEnd } = session.parser;
    const { coordinator } = session.context;
    if (inline) this.submitLogged({ command, args, frame: encodeCommand(args) }, true);
    else coordinator.write(session, command, args, session.db, frame, frameStart, frameEnd);
  }

  private submitLogged({ command, args, frame }: UnencodedCall, isWrite: boolean): void {
    const { session } = this;
    const { coordinator } = session.context;
    const { db } = session;
    if (!isWrite) return coordinator.read(session, command, args, db);
    if (frame === null && slab.add(args))
      return coordinator.write(session, command, args, db, slab.bytes, slab.start, slab.end);
    const own = frame ?? encodeCommand(args);
    coordinator.write(session, command, args, db, own, 0, own.length);
  }
}
