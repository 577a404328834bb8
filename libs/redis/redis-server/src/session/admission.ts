import {
  feedKeysOf,
  fitsArity,
  hasExtraWord,
  notEveryMember,
  revisionOfCall,
  wrongArity,
} from '@kiwi/commands';
import { pause } from '@kiwi/kernel';
import { newestRevision } from '@kiwi/keyspace';
import { featureOfRevision } from '@kiwi/state-machine';
import type { LogFeature } from '@kiwi/state-machine';
import { refusalOfReplica } from './client.ts';
import { redirectionOf } from './cluster-view.ts';
import type { RegisteredCommand } from './command-registry.ts';
import { runsScript } from './command-traits.ts';
import { here, later, refused } from './destination.ts';
import type { Route } from './destination.ts';
import { DistantReads } from './distant-reads.ts';
import { EvictionWait } from './eviction-wait.ts';
import { ExpiryWait } from './expiry-wait.ts';
import { catchUpBriefly, mayLag } from './lagging.ts';
import { changesSomething } from './logged-call.ts';
import { lacksMemory, refusalOfMemory } from './memory-refusal.ts';
import { refusalOfMember } from './session-transactions.ts';
import type { Session } from './session.ts';
import { UserCheck } from './user-check.ts';

// Redis's exact texts, because clients compare them.
const notAuthenticated = 'NOAUTH Authentication required.';
const loadingError = 'LOADING Redis is loading the dataset in memory';
const notInTransaction = 'ERR Command not allowed inside a transaction';
const monitorError = "ERR Replica can't interact with the keyspace";

/** Checks the commands of a connection, in the same order as Redis, and finds where they run. */
export class Admission {
  private readonly session: Session;
  private evictionWait: EvictionWait | null = null;
  private expiryWait: ExpiryWait | null = null;
  private distantReads: DistantReads | null = null;
  private presentUsers: PresentUsers | null = null;
  private userCheck: UserCheck | null = null;
  /** Whether the users are as new as the commands that are being read. */
  private hasCaughtUp = false;

  constructor(session: Session) {
    this.session = session;
  }

  admit(command: RegisteredCommand, args: readonly string[]): Route {
    const session = this.session;
    const { context, destination, publisher, pipeline } = session;
    if (session.closing.isBroken && this.isOnlyForReply(command)) return refused;
    if (publisher.isPlainDue && publisher.holds(command)) return later;
    let refusal = this.refusalOfClient(command, args);
    if (refusal === later) return later;
    const route = refusal === null ? destination.place(command, args) : here;
    if (route === later || route === refused) return route;
    const mayLackMemory = context.coordinator.memory.isFull || command.demandOf !== undefined;
    if (mayLackMemory && refusal === null && route === here && this.awaitsExpiry(command, args)) {
      return later;
    }
    // A retry may have been executed, and an error would deny that.
    if (command.checkOnArrival !== undefined && !session.isRetry) {
      refusal ??= command.checkOnArrival(args, context.coordinator.memory, route === here);
    }
    if (route === here) refusal ??= this.refusalOfNode(command, args);
    refusal ??= pipeline.refusalOf(command);
    const { catchUp, configured } = context.access;
    const awaitsUsers = !catchUp.isDone || (command.session !== null && configured.arePending);
    if (refusal === null && awaitsUsers) {
      const outcome = (this.presentUsers ??= new PresentUsers(session)).check(command);
      if (outcome === later) return later;
      refusal = outcome;
    }
    if (command.needsUserCheck && refusal === null) {
      const outcome = (this.userCheck ??= new UserCheck(session)).check(command, args);
      if (outcome === later) return later;
      refusal = outcome;
    }
    if (command.needsAllReads && refusal === null && route === here) {
      const outcome = (this.distantReads ??= new DistantReads(session)).check(args[2] as string);
      if (outcome === later) return later;
      refusal = outcome;
    }
    if (refusal !== null) {
      destination.reject(command, refusal);
      return refused;
    }
    if (context.sessions.isStopping && session.wait.holdsAtShutdown(command, args)) return later;
    if (
      context.coordinator.memory.isOverloaded &&
      route === here &&
      this.awaitsEviction(command, args)
    )
      return later;
    if (context.sessions.pause.isActive && this.isPaused(command, args)) return later;
    pipeline.admitted(command);
    return route;
  }

  /**
   * Another member may have acknowledged a grant, so this one catches up before it denies a call.
   * With shards, a change of users reaches all processes before its reply.
   */
  private awaitsGrant(): boolean {
    const { session } = this;
    const { context } = session;
    if (this.hasCaughtUp || context.shards !== null || !mayLag(context)) return false;
    session.gate.barrier = 'laterReply';
    void catchUpBriefly(context).then(() => {
      this.hasCaughtUp = true;
      session.resume();
      context.clock.atEndOfTurn(() => (this.hasCaughtUp = false));
    });
    return true;
  }

  /** In MULTI and with a wait, even a read decides whether later commands run. */
  private isOnlyForReply({ data, write, blocking }: RegisteredCommand): boolean {
    return data !== null && !write && !blocking && !this.session.transactions.isOpen;
  }

  private awaitsExpiry(command: RegisteredCommand, args: readonly string[]): boolean {
    const { session } = this;
    if (session.isRetry || session.context.persistence.loading !== null) return false;
    this.expiryWait ??= new ExpiryWait();
    return this.expiryWait.holds(session, () => lacksMemory(session, command, args));
  }

  private awaitsEviction(command: RegisteredCommand, args: readonly string[]): boolean {
    const { isRetry, once } = this.session;
    if (isRetry || !(command.denyOom || runsScript(command) || once !== null)) return false;
    return (this.evictionWait ??= new EvictionWait()).holds(this.session, args);
  }

  private isPaused(command: RegisteredCommand, args: readonly string[]): boolean {
    const session = this.session;
    const isWrite =
      command.info.name === 'exec'
        ? session.transactions.changesSomething
        : changesSomething(session, command, args);
    return session.context.sessions.pause.holds(session, isWrite);
  }

  /** An error line that says why this client may not run a known command, or null. */
  private refusalOfClient(
    command: RegisteredCommand,
    args: readonly string[],
  ): string | typeof later | null {
    const session = this.session;
    const { transactions, subscriptions, access } = session;
    if (!fitsArity(command.arity, args.length) && !hasExtraWord(command.info, args)) {
      return wrongArity(command.info);
    }
    if (!access.isFree && !command.noAuth && !access.isAuthenticated) return notAuthenticated;
    if (command.noMulti && transactions.isOpen) {
      const refusal = (command.session?.refusalInMulti ?? (() => notInTransaction))(session);
      if (refusal !== null) return refusal;
    }
    if (!access.isFree) {
      const feeds = session.destination.hasAllFeeds ? access.feedPrefixOf : 'later';
      if (access.refusalOf(command, args, feeds, false) !== null)
        return this.awaitsGrant() ? later : access.refusalOf(command, args, feeds);
    }
    if (subscriptions.isExclusive && command.session?.inSubscribedMode !== true) {
      return notWhenSubscribed(command);
    }
    return session.portKind === 'replica' ? refusalOfReplica(command.info) : null;
  }

  /** An error line that says why this node cannot run a command now, or null. */
  private refusalOfNode(command: RegisteredCommand, args: readonly string[]): string | null {
    const session = this.session;
    const { context } = session;
    if (context.persistence.loading !== null && !command.whileLoading) return loadingError;
    if (context.coordinator.longScripts.running !== null && !command.whileBusy) {
      const busyError = context.coordinator.busyErrorFor(session);
      if (busyError !== null) return busyError;
    }
    if (command.data !== null) return this.refusalOfData(command, args);
    const { logged, logFeature = logged && 'users', usesData } = command.session ?? {};
    if (usesData === true && session.isMonitor) return monitorError;
    if (command.usesFieldsets && command.denyOom) return session.context.coordinator.memory.refusal;
    if (logFeature === undefined) return null;
    return this.refusalOfLogged(logFeature) ?? refusalOfMemory(session, command, args);
  }

  /** Checks a session command that needs the log. */
  private refusalOfLogged(feature: LogFeature): string | null {
    const { context } = this.session;
    if (context.persistence.loading !== null) return loadingError;
    const ofMember = refusalOfMember(context.node);
    if (ofMember !== null) return ofMember;
    return context.coordinator.logFeatures.isSupported(feature) ? null : notEveryMember;
  }

  private refusalOfData(command: RegisteredCommand, args: readonly string[]): string | null {
    const session = this.session;
    const { context, access, destination } = session;
    if (session.isMonitor) return monitorError;
    if (!access.isFree && !destination.hasAllFeeds && feedKeysOf(command.info, args).length > 0) {
      const denial = access.refusalOf(command, args);
      if (denial !== null) return denial;
    }
    const moved = session.mode === 'redirect' ? redirectionOf(session, command, args) : null;
    if (moved !== null) return moved;
    const ofMember = refusalOfMember(context.node);
    if (ofMember !== null) return ofMember;
    const { followed } = context.coordinator.stateMachine;
    if (followed.isRefusing && command.data !== null) {
      // Another member may have confirmed a takeover already, so apply decides about a write.
      const isForApply =
        command.write && !session.transactions.isOpen && context.node.members.length > 1;
      const refusal = isForApply ? null : followed.refusalOf(command.data, args);
      if (refusal !== null) return refusal;
    }
    if (context.keyspace.revision < newestRevision && command.data !== null) {
      const rules = revisionOfCall(command.data, args);
      const needed = rules > context.keyspace.revision ? featureOfRevision(rules) : undefined;
      if (needed !== undefined && !context.coordinator.logFeatures.isSupported(needed)) {
        return notEveryMember;
      }
    }
    const feature = command.logFeature;
    if (feature !== undefined && !context.coordinator.logFeatures.isSupported(feature)) {
      return notEveryMember;
    }
    const refusal = refusalOfMemory(session, command, args);
    const once = session.once ?? session.transactions.once;
    if (once === null) return refusal;
    // Even a write that frees memory adds a record.
    once.refusal ??= refusal ?? context.coordinator.memory.refusal ?? undefined;
    return null;
  }
}

function notWhenSubscribed({ info }: RegisteredCommand): string {
  return `ERR Can't execute '${info.name}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context`;
}

const usersPending =
  'TRYAGAIN The cluster does not have the configured users of this node yet; it needs a leader, and this release on every member';

/**
 * Holds commands back after the start of a node, while its users may differ from those of the
 * cluster. The node would otherwise admit a write by a user that the cluster no longer has.
 */
class PresentUsers {
  private readonly session: Session;
  /** The outcome of the last wait, for the commands that have waited. */
  private failure: string | null = null;

  constructor(session: Session) {
    this.session = session;
  }

  /** An error line, `later`, or null if a command may run. */
  check({ data, session: own, whileBusy }: RegisteredCommand): string | typeof later | null {
    const { access, clock, coordinator, node, shards } = this.session.context;
    const { catchUp } = access;
    const isLogged = own?.logged !== undefined;
    // The configured users would get lost by a change of users, or undo it.
    if (isLogged && own.logFeature === undefined && access.configured.arePending) {
      const timeout = () => pause(clock, coordinator.requestTimeoutMs).then(() => usersPending);
      return this.wait(() => Promise.race([access.configured.settled.then(() => null), timeout()]));
    }
    // With shards, a process admits nobody before it has the users.
    if (catchUp.isDone || shards !== null || whileBusy) return null;
    if (data === null && !isLogged && own?.usesData !== true) return null;
    const mayLag = node.members.length > 1 || node.appliedIndex < node.lastIndex;
    return mayLag ? this.wait(() => catchUp.run()) : null;
  }

  /** @param until resolves with null, or with an error line */
  private wait(until: () => Promise<string | null>): string | typeof later {
    if (this.failure !== null) return this.failure;
    const session = this.session;
    session.gate.barrier = 'laterReply';
    void until().then((failure) => {
      this.failure = failure;
      session.resume();
      // The commands that have arrived meanwhile share the failure.
      session.context.clock.atEndOfTurn(() => (this.failure = null));
    });
    return later;
  }
}
