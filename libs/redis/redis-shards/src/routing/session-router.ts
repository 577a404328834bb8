/**
 * The router decides in which shard each command of a client runs, and sends it there.
 *
 * Steps:
 *
 * 1. `place` finds the route: from the `Placement` of the command's keys, or from its name if it
 *    has none. All keys of pinned databases count as one slot of shard 0, at every port.
 * 2. A command for the shard of this process runs here, as on a node without shards.
 * 3. `execute` gives any other command to the `ShardChannel` of its shard, where a proxy runs it.
 *    Simple calls of many clients share a proxy (`lanes/`). A batch of independent keys, such as
 *    MGET, becomes one call for each of its shards
 *    (`division/`). A command for all shards runs alone, and asks each of them (`spanning/`).
 * 4. `Retries` sends a command again if its slot has moved meanwhile, or is frozen.
 * 5. `ReplyOrder` writes the replies in the order of the commands.
 *
 * Invariants:
 *
 * - Commands that run here come before all forwarded ones that have no reply yet. Their replies go
 *   straight to the client, so they cannot take a later place in `ReplyOrder`.
 * - Commands for one shard take effect in the client's order. So those for this process's shard
 *   are in flight either here or at a proxy, never at both.
 * - A command that changes the connection's state waits for all earlier replies. Proxies get the
 *   new state before the next call.
 *
 * Detours: by the first invariant, a pipeline that mixes shards would stop at each command for this
 * process's shard. So after a command for another shard, the next `detours` of them go to a proxy
 * in this same process, and so do further ones while replies are outstanding. A single command, a
 * blocking command and a client with tracking take no detour.
 */
import { feedKeysOf } from '@kiwi/commands';
import {
  here,
  later,
  LocalDestination,
  ownFrame,
  refused,
  shardOfRoute,
  withOnce,
} from '@kiwi/redis-server';
import type { Destination, RegisteredCommand, Session, TransactionQueue } from '@kiwi/redis-server';
import { allShards } from '@kiwi/sharding';
import { isPinnedCall, noSlot } from '@kiwi/state-machine';
import type { RewindableReply } from '@kiwi/state-machine';
import { TransactionDivision } from '../division/transaction-division.ts';
import type { ReplyOrder } from '../forwarding/reply-order.ts';
import { SessionChannels } from '../forwarding/session-channels.ts';
import type { SharedLanes } from '../lanes/shared-lanes.ts';
import type { SocketMover } from '../loan-protocol.ts';
import type { ShardNetwork } from '../shard-network.ts';
import { ShardReach } from '../spanning/shard-reach.ts';
import { runSpanning } from '../spanning/spanning-commands.ts';
import type { ClusterFigures } from '../totals/cluster-figures.ts';
import { CallSender } from './call-sender.ts';
import { Placement } from './placement.ts';
import type { Place } from './placement.ts';
import { forwardRepeats } from './repeated-calls.ts';
import { Retries } from './retries.ts';
import {
  closed,
  crossSlotInTransaction,
  isOfExtension,
  needsAllShards,
  spanning,
} from './route.ts';
import type { Route, ShardRoute } from './route.ts';
import { SentScripts } from './sent-scripts.ts';
import { TransactionRouter } from './transaction-router.ts';

/** Longer frames are forwarded as buffers, because a string has a maximum length. */
const textFrameBytesMax = 64 * 1024;
const detours = 64;

/** Connection commands that neither depend on earlier commands nor matter to proxies. */
const independent = new Set(['ping', 'echo', 'multi', 'discard', 'asking']);
/** Connection commands that only a member can answer. That of any shard will do. */
const ofMembers = /^(?:s?publish|role|lastsave|pubsub\|.*|sentinel\|.*)$/;

/** What the routers of a process have in common. */
export interface RouterHost {
  readonly network: ShardNetwork;
  readonly figures: ClusterFigures;
  readonly lanes: SharedLanes;
}

export class SessionRouter implements Destination {
  readonly network: ShardNetwork;
  readonly channels: SessionChannels;
  readonly order: ReplyOrder;
  readonly placement: Placement;
  readonly sender: CallSender;
  readonly retries: Retries;
  readonly transactions: TransactionRouter;
  readonly figures: ClusterFigures;
  readonly hasAllFeeds = false;
  /** It is null for a client whose socket always stays in this process. */
  mover: SocketMover | null = null;
  private readonly session: Session;
  private readonly local: LocalDestination;
  private scripts: SentScripts | null = null;
  private detoursLeft = 0;

  constructor(session: Session, { network, figures, lanes }: RouterHost) {
    this.session = session;
    this.local = new LocalDestination(session);
    this.network = network;
    this.channels = new SessionChannels(session, network, lanes);
    this.order = this.channels.order;
    this.figures = figures;
    this.placement = new Placement(session, this.channels);
    this.sender = new CallSender(session, this.channels);
    this.retries = new Retries(session, this);
    this.channels.retries = session.turnBacks = this.retries;
    this.transactions = new TransactionRouter(session, this);
  }

  get unanswered(): number {
    return this.session.pending + this.order.length + (this.loanEnded === null ? 0 : 1);
  }

  get loanEnded(): Promise<void> | null {
    return this.mover === null ? null : this.mover.loanEnded;
  }

  movesBefore(command: RegisteredCommand, args: readonly string[]): boolean {
    return this.mover !== null && this.mover.movesBefore(command, args);
  }

  isFull(): boolean {
    return this.order.isFull || this.retries.isActive;
  }

  redirects(): boolean {
    return this.placement.redirects;
  }

  /** Feeds and the keys of pinned databases are not where a cluster client expects them. */
  mayRedirect(command: RegisteredCommand, args: readonly string[], db: number): boolean {
    const { info } = command;
    if (this.session.attributes.coversAllShards || !this.local.mayRedirect(command)) return false;
    const isPinned = isPinnedCall(this.placement.pinned, db, info, args);
    return !isPinned && feedKeysOf(info, args).length === 0;
  }

  /**
   * Finds the route of the client's next command. It answers a command that no shard can run with
   * an error, and sets the session's barrier for one that must come again later.
   */
  place(command: RegisteredCommand, args: readonly string[]): ShardRoute {
    const { session, channels } = this;
    if (channels.table !== this.network.table && this.unanswered === 0) channels.takeTable();
    const route =
      command.data === null ? this.routeWithoutKeys(command, args) : this.routeOf(command, args);
    if (typeof route === 'string') {
      command.rejectedCalls++;
      // As in Redis Cluster, EXEC has the same error as a single command.
      if (command.info.name === 'exec') session.transactions.reset();
      session.transactions.reject(route);
      return refused;
    }
    // A proxy must not overtake the commands that run in this process.
    if (route === later || (route === this.network.index && session.pending > 0)) {
      this.holdUntilAnswered();
      return later;
    }
    return route;
  }

  private routeOf(command: RegisteredCommand, args: readonly string[]): Route {
    const { transactions, isMonitor, once } = this.session;
    // A monitor may not use keys, but a proxy in this process would not know that it is one.
    if (isMonitor) return this.whenAnswered(here);
    const call = { command, args, once };
    const place = this.placement.ofCall(call, transactions.db, transactions.isOpen);
    // It is only queued. EXEC decides with the rest of the transaction.
    if (place === crossSlotInTransaction && this.transactions.mayQueueDivided(call))
      return spanning;
    const mayBlock = command.mayBlock(args);
    const route = this.routeTo(place, !mayBlock && place !== noSlot);
    // A command that waits for a key must not have earlier ones waiting behind it.
    return mayBlock && route !== here ? this.whenAnswered(route) : route;
  }

  /** @param mayDetour whether a proxy in this process may run it in the client's place */
  routeTo(place: Place, mayDetour: boolean): Route {
    if (typeof place === 'string') return place;
    if (place === spanning || place === closed) return this.whenAnswered(place);
    const { session } = this;
    const { index, isServing } = this.network;
    if (typeof place === 'object') {
      // No subcall may overtake the commands that run in this process.
      if (session.pending > 0 && place.subcalls.some(({ shard }) => shard === index)) return later;
      this.detoursLeft = detours;
      return place;
    }
    const shard = this.placement.shardOf(place);
    if (shard !== index || !isServing) {
      const moved = this.placement.redirectionOf(place);
      this.detoursLeft = moved === null ? detours : 0;
      return moved ?? shard;
    }
    if (this.channels.mustFenceOwnShard) return this.channels.fenceOwnShard() ?? later;
    const isNext = this.order.length === 0;
    if (isNext && this.detoursLeft === 0) return here;
    if (mayDetour && session.pending === 0 && session.tracking === null) {
      // A single command needs no detour.
      if (isNext && session.queryBufferBytes === 0) return here;
      this.detoursLeft = Math.max(0, this.detoursLeft - 1);
      return shard;
    }
    return isNext ? here : later;
  }

  /** The route once all earlier commands have their replies. */
  whenAnswered(route: Route): Route {
    return this.unanswered > 0 ? later : route;
  }

  /** An EVAL runs instead of an EVALSHA whose shard may lack the script. */
  portableCall(command: RegisteredCommand, args: string[], route: ShardRoute): string[] {
    const call = this.local.portableCall(command, args);
    if (command.info.group !== 'scripting' || this.redirects()) return call;
    const name = call[0] === args[0] ? command.info.name : (call[0] as string);
    const { transactions, once } = this.session;
    const isCertain = !transactions.isOpen && once === null && route !== closed;
    this.scripts ??= new SentScripts();
    return this.scripts.replacementOf(name, call, route as number, isCertain) ?? call;
  }

  execute(command: RegisteredCommand, args: string[], route: ShardRoute): void {
    const { data, info } = command;
    const { session, sender } = this;
    if (route === here || isOfExtension(info)) this.local.execute(command, args);
    else if (route === spanning) runSpanning(session, this, command, args);
    else if (data === null && info.name === 'exec') this.transactions.execute(route);
    else if (data === null && info.name === 'watch') this.transactions.watch(route as number, args);
    else if (route === closed) {
      if (command.mayBlock(args)) session.wait.block(command, args);
      const { parser, once } = session;
      this.retries.hold([{ command, args, frame: ownFrame(args, parser), once }], false);
    } else if (typeof route === 'object') {
      if (!(route instanceof TransactionDivision)) sender.divided(route, command);
    } else if (data !== null && command.mayBlock(args)) sender.blocking(route, command, args);
    else if (sender.command(route, command, args, frameOf(args, session)).fitsLane)
      forwardRepeats(session, this.channels, command, args.length);
    if (info.wholeDatabases !== undefined && route !== spanning) this.holdBehindWhole();
  }

  /** A command for whole databases may be turned back while later ones for its keys pass. */
  holdBehindWhole(): void {
    if (this.redirects() && this.unanswered > 0) this.session.gate.barrier ??= 'shards';
  }

  unblock(ending: (reply: RewindableReply) => void): Promise<boolean> | null {
    return this.retries.unblock(ending) ? Promise.resolve(true) : this.sender.unblock(ending);
  }

  askToReach(route: string, position: number): boolean {
    const shard = shardOfRoute(route);
    if (!this.channels.isDistant(shard)) return this.local.askToReach(route, position);
    return this.channels.askToReach(shard, route, position);
  }

  reject(command: RegisteredCommand, line: string): void {
    this.local.reject(command, line);
  }

  watch(watcher: number, keys: readonly string[]): void {
    this.local.watch(watcher, keys);
    this.transactions.watching(keys);
  }

  unwatch(watcher: number | null): void {
    this.transactions.unwatch();
    this.local.unwatch(watcher);
  }

  commit(queue: TransactionQueue, watcher: number | null): void {
    const request = { commands: queue.commands, isTransaction: true, isWatched: watcher !== null };
    this.transactions.unwatch();
    this.local.commit(queue, watcher, () => this.retries.local(request));
    this.transactions.sent(queue);
  }

  answer(write: () => void): void {
    if (this.order.length > 0) this.order.add(write);
    else this.local.answer(write);
  }

  holdUntilAnswered(): void {
    this.session.gate.barrier = 'shards';
  }

  deliver(): void {
    const { gate } = this.session;
    this.order.deliver();
    this.retries.progressed();
    if (gate.barrier === 'shards' && this.unanswered === 0) gate.barrier = null;
  }

  divert(): void {
    this.order.divert();
  }

  resume(): void {
    this.channels.resume();
    this.mover?.progressed();
  }

  stampChanged(): void {
    this.channels.stampChanged();
  }

  clientLeft(): void {
    this.channels.clientLeft();
  }

  close(): void {
    this.retries.close();
    this.channels.close();
    if (this.session.closed) this.mover?.closed();
  }

  /** Moves a command that waits in this process to another member. */
  moveBlocked(): void {
    const { session, sender } = this;
    const { blocked, context } = session;
    if (blocked === null || sender.isBlocked) return;
    context.coordinator.unblock(session, (reply) => {
      // The client may be gone, or may have been answered meanwhile.
      if (reply !== session.reply) return;
      sender.blocking(this.network.index, blocked.command, blocked.args).hasWaited = true;
    });
  }

  /** The route of a connection command. */
  private routeWithoutKeys(command: RegisteredCommand, args: readonly string[]): Route {
    const { name } = command.info;
    const { isOpen } = this.session.transactions;
    const { index, isServing } = this.network;
    if (name === 'exec') return this.transactions.routeOfExec();
    if (name === 'watch') return isOpen ? here : this.transactions.routeOfWatch(args);
    if (independent.has(name)) return here;
    if (isOfExtension(command.info)) return this.routeOfExtension(name);
    // A proxy knows whether a Redis is followed, but not the role of this process or its port.
    const hasOwnRole = this.session.portKind === 'replica' || this.session.mode === 'redirect';
    if (name === 'role' && (hasOwnRole || isServing)) return this.whenAnswered(here);
    if (this.placement.spans(name)) {
      if (!isOpen) return this.whenAnswered(spanning);
      return name === 'info' ? here : needsAllShards(name);
    }
    if (ofMembers.test(name)) {
      const { table } = this.channels;
      const { home } = this.placement;
      if (isServing && home === index) return this.order.length === 0 ? here : later;
      const isNear = (shard: number) => table.hasSlots(shard) && this.network.isNear(shard);
      return this.whenAnswered(allShards(table.count).find(isNear) ?? home);
    }
    if (isOpen && name !== 'reset' && name !== 'quit') return here;
    this.channels.stateChanged();
    return this.whenAnswered(here);
  }

  /** It runs in this process, whether or not that has data, and asks the shards itself. */
  private routeOfExtension(name: string): Route {
    const { session } = this;
    if (session.isMonitor) return this.whenAnswered(here);
    if (session.transactions.isOpen) {
      return this.placement.pinned.includes(0) ? spanning : needsAllShards(name);
    }
    const { coordinator } = session.context;
    const busy = coordinator.longScripts.running && coordinator.busyErrorFor(session);
    return busy ?? this.whenAnswered(spanning);
  }
}

/** For the running command of a client of a server with shards. */
export function reachOf(session: Session): ShardReach {
  return new ShardReach(session, (session.destination as SessionRouter).channels);
}

function frameOf(args: readonly string[], { parser, once }: Session): string | Buffer {
  const { inline, frameStart, frameEnd } = parser;
  if (inline || frameEnd - frameStart > textFrameBytesMax)
    return ownFrame(withOnce(once, args), parser);
  return parser.frameText();
}
