/**
 * The router decides in which shard each command of a client runs, and sends it there.
 *
 * Steps:
 *
 * 1. `place` finds the route: from the slot of the command's keys, or from its name if it has none.
 *    All keys of pinned databases count as one slot of shard 0, which every port forwards.
 * 2. A command for the shard of this process runs here, as on a node without shards.
 * 3. `execute` gives any other command to the `ShardChannel` of its shard, where a guest runs it. A
 *    batch of independent keys, such as MGET, becomes one call for each of its shards
 *    (`division/`). A command for all shards runs alone, and asks each of them (`spanning/`).
 * 4. `ReplyOrder` writes the replies in the order of the commands.
 *
 * Invariants:
 *
 * - Commands that run here come before all forwarded ones that have no reply yet. Their replies go
 *   straight to the client, so they cannot take a later place in `ReplyOrder`.
 * - Commands for one shard take effect in the client's order. So those for this process's shard
 *   are in flight either here or at a guest, never at both.
 * - A command that changes the connection's state waits for all earlier replies. Guests get the new
 *   state before the next call.
 *
 * Detours: by the first invariant, a pipeline that mixes shards would stop at each command for this
 * process's shard. So after a command for another shard, the next `detours` of them go to a guest
 * in this same process, and so do further ones while replies are outstanding. A single command, a
 * blocking command and a client with tracking take no detour.
 */
import { feedKeysOf } from '@kiwi/commands';
import type { Divisible } from '@kiwi/commands';
import { keySlot } from '@kiwi/keyspace';
import {
  Destination,
  encodedReply,
  here,
  later,
  movedTo,
  ownFrame,
  refused,
  shardOfRoute,
} from '@kiwi/redis-server';
import type { RegisteredCommand, Session, TransactionQueue } from '@kiwi/redis-server';
import { encodeCommand, textOf, typeOf } from '@kiwi/resp-protocol';
import type { RequestParser } from '@kiwi/resp-protocol';
import { allShards, shardOfSlot, slotsOf } from '@kiwi/sharding';
import {
  isPinnedCall,
  noSlot,
  pinnedSlot,
  refusalOfCrossing,
  severalSlots,
  slotOfCall,
} from '@kiwi/state-machine';
import type { RewindableReply } from '@kiwi/state-machine';
import { DividedCall } from '../division/divided-call.ts';
import { divide } from '../division/division.ts';
import type { Division } from '../division/division.ts';
import { TransactionDivision } from '../division/transaction-division.ts';
import type { RoutedCall } from '../division/transaction-division.ts';
import { ForwardedCall } from '../forwarding/forwarded-call.ts';
import type { ReplyOrder } from '../forwarding/reply-order.ts';
import { SessionChannels } from '../forwarding/session-channels.ts';
import type { ShardNetwork } from '../shard-network.ts';
import { runSpanning, spanningCommandOf } from '../spanning/spanning-commands.ts';
import type { ClusterFigures } from '../totals/cluster-figures.ts';
import { unblockDistant } from '../totals/question.ts';
import { placeOfFeeds } from './feed-route.ts';
import { crossSlot, crossSlotInTransaction, crossSlotUndivided, spanning } from './route.ts';
import type { Route, ShardRoute } from './route.ts';
import { SentScripts } from './sent-scripts.ts';
import { TransactionRouter } from './transaction-router.ts';

/** Longer frames are forwarded as buffers, because a string has a maximum length. */
const textFrameBytesMax = 64 * 1024;
const detours = 64;

/** Connection commands that neither depend on earlier commands nor matter to guests. */
const independent = new Set(['ping', 'echo', 'multi', 'discard', 'asking']);
/** Connection commands that only a member can answer. That of any shard will do. */
const ofMembers = /^(?:s?publish|role|lastsave|pubsub\|.*|sentinel\|.*)$/;

export class SessionRouter extends Destination {
  readonly network: ShardNetwork;
  readonly channels: SessionChannels;
  readonly order: ReplyOrder;
  readonly transactions: TransactionRouter;
  readonly figures: ClusterFigures;
  override readonly hasAllFeeds = false;
  #scripts: SentScripts | null = null;
  #detoursLeft = 0;
  #blocked: { readonly shard: number; readonly call: ForwardedCall } | null = null;

  constructor(session: Session, network: ShardNetwork, figures: ClusterFigures) {
    super(session);
    this.network = network;
    this.channels = new SessionChannels(session, network);
    this.order = this.channels.order;
    this.figures = figures;
    this.transactions = new TransactionRouter(session, this);
  }

  override get unanswered(): number {
    return this.session.pending + this.order.length;
  }

  override isFull(): boolean {
    return this.order.isFull;
  }

  /**
   * Whether the client finds the shards itself, as with Redis Cluster. That has only database 0, so
   * a client that selects another pinned database is a plain one.
   */
  override redirects(): boolean {
    const { mode, db, attributes } = this.session;
    return mode === 'redirect' && !attributes.coversAllShards && (db === 0 || !this.isPinned(db));
  }

  /** Feeds and the keys of pinned databases are not where a cluster client expects them. */
  override mayRedirect(command: RegisteredCommand, args: readonly string[], db: number): boolean {
    const { info } = command;
    if (this.session.attributes.coversAllShards || !super.mayRedirect(command, args, db))
      return false;
    const isPinned = isPinnedCall(this.network.pinnedDatabases, db, info, args);
    return !isPinned && feedKeysOf(info, args).length === 0;
  }

  isPinned(db: number): boolean {
    return this.network.pinnedDatabases.includes(db);
  }

  /**
   * Finds the route of the client's next command. It answers a command that no shard can run with
   * an error, and sets the session's barrier for one that must come again later.
   */
  override place(command: RegisteredCommand, args: readonly string[]): ShardRoute {
    const { session } = this;
    const route = this.#routeOf(command, args);
    if (typeof route === 'string') {
      command.rejectedCalls++;
      // As in Redis Cluster, EXEC has the same error as a single command.
      if (command.info.name === 'exec') session.transactions.reset();
      session.transactions.reject(route);
      return refused;
    }
    // A guest must not overtake the commands that run in this process.
    if (route === later || (route === this.network.index && session.pending > 0)) {
      this.holdUntilAnswered();
      return later;
    }
    return route;
  }

  #routeOf(command: RegisteredCommand, args: readonly string[]): Route {
    if (command.data === null) return this.#routeWithoutKeys(command, args);
    const pinned =
      this.network.pinnedDatabases.length > 0 ? this.#routeOfPinned(command, args) : null;
    if (pinned !== null) return pinned;
    const { info } = command;
    if (info.keys.length === 0) return this.#routeWithoutKeys(command, args);
    const feedKeys = feedKeysOf(info, args);
    if (feedKeys.length > 0) return this.#routeOfFeeds(command, feedKeys);
    const slot = slotOfCall(info, args);
    if (slot === severalSlots && info.division !== undefined) {
      return this.#routeOfBatch(info.division, { command, args });
    }
    return this.#routeOfCall(command, slot);
  }

  #routeOfFeeds(command: RegisteredCommand, keys: readonly string[]): Route {
    const { transactions, isMonitor } = this.session;
    const place = placeOfFeeds(command.info.name, keys, this.network.count, transactions.isOpen);
    if (typeof place === 'string') return place;
    if (isMonitor) return this.whenAnswered(here);
    if (place === spanning) return this.whenAnswered(spanning);
    const { first } = slotsOf({ index: place, count: this.network.count });
    return this.#routeOfCall(command, first, true);
  }

  #routeOfCall({ blocking }: RegisteredCommand, slot: number, isPinned?: boolean): Route {
    const route = this.routeOfSlot(slot, !blocking, isPinned);
    // A command that waits for a key must not have earlier ones waiting behind it.
    return blocking && route !== here ? this.whenAnswered(route) : route;
  }

  /** The route of a data command that concerns a pinned database. Null for any other. */
  #routeOfPinned(command: RegisteredCommand, args: readonly string[]): Route | null {
    const { transactions } = this.session;
    const { pinnedDatabases } = this.network;
    const { info } = command;
    const { db } = transactions;
    const refusal = refusalOfCrossing(pinnedDatabases, db, info, args);
    if (refusal !== null || !isPinnedCall(pinnedDatabases, db, info, args)) return refusal;
    if (this.redirects() && !transactions.isOpen && info.isAddedUp === true) return null;
    return this.#routeOfCall(command, pinnedSlot);
  }

  /** The route of a divisible command with keys of several slots. */
  #routeOfBatch(divisible: Divisible, call: RoutedCall): Route {
    const { args } = call;
    const { context, transactions, isMonitor } = this.session;
    if (this.redirects() || context.settings.crossSlot === 'refuse') return crossSlotUndivided;
    if (transactions.isOpen && !this.transactions.mayQueueDivided(call))
      return crossSlotInTransaction;
    // A monitor may not use keys, but a guest in this process would not know that it is one.
    if (isMonitor) return this.whenAnswered(here);
    // It is only queued. EXEC decides with the rest of the transaction.
    if (transactions.isOpen) return spanning;
    const division = divide(divisible, args, this.network.count);
    if (division.subcalls.length === 1) return this.routeOfSlot(keySlot(args[1] as string), true);
    return this.routeOfDivision(division);
  }

  /** No subcall may overtake the commands that run in this process. */
  routeOfDivision(division: Division | TransactionDivision): Route {
    const { pending } = this.session;
    const { index } = this.network;
    if (pending > 0 && division.subcalls.some(({ shard }) => shard === index)) return later;
    this.#detoursLeft = detours;
    return division;
  }

  /**
   * @param mayDetour whether a guest in this process may run it in the client's place
   * @param isPinned whether the keys are not where a cluster client expects them
   */
  routeOfSlot(slot: number, mayDetour: boolean, isPinned = slot === pinnedSlot): Route {
    if (slot === severalSlots) return crossSlot;
    const { session } = this;
    const { index, isServing } = this.network;
    const shard = this.shardOf(slot);
    if (shard !== index || !isServing) {
      this.#detoursLeft = detours;
      if (slot === noSlot || isPinned || !this.redirects()) return shard;
      this.#detoursLeft = 0;
      return movedTo(session, this.network.map, slot);
    }
    if (this.channels.mustFenceOwnShard) return this.channels.fenceOwnShard() ?? later;
    const isNext = this.order.length === 0;
    if (isNext && this.#detoursLeft === 0) return here;
    if (mayDetour && session.pending === 0 && session.tracking === null) {
      // A single command needs no detour.
      if (isNext && session.queryBufferBytes === 0) return here;
      this.#detoursLeft = Math.max(0, this.#detoursLeft - 1);
      return shard;
    }
    return isNext ? here : later;
  }

  /** A call without a slot stays in the shard of this process. */
  shardOf(slot: number): number {
    if (slot >= 0) return shardOfSlot(slot, this.network.count);
    return slot === pinnedSlot ? 0 : this.network.index;
  }

  /** The route once all earlier commands have their replies. */
  whenAnswered(route: Route): Route {
    return this.unanswered > 0 ? later : route;
  }

  /** An EVAL runs instead of an EVALSHA whose shard may lack the script. */
  override portableCall(command: RegisteredCommand, args: string[], route: ShardRoute): string[] {
    const call = super.portableCall(command, args, route);
    if (command.info.group !== 'scripting' || this.redirects()) return call;
    const name = call[0] === args[0] ? command.info.name : (call[0] as string);
    const isCertain = !this.session.transactions.isOpen;
    this.#scripts ??= new SentScripts();
    return this.#scripts.replacementOf(name, call, route as number, isCertain) ?? call;
  }

  override execute(command: RegisteredCommand, args: string[], route: ShardRoute): void {
    const { data, info } = command;
    const { parser } = this.session;
    if (route === here) super.execute(command, args, route);
    else if (route === spanning) runSpanning(this.session, this, command, args);
    else if (typeof route === 'object') {
      if (route instanceof TransactionDivision) this.transactions.forwardSubcalls(route);
      else DividedCall.ofCommand(route, command.write).send(this.session, this.channels, command);
    } else if (data === null && info.name === 'exec') this.transactions.forward(route);
    else if (data === null && info.name === 'watch') this.transactions.watchIn(route, args);
    else if (data !== null && command.mayBlock(args)) this.#block(route, command, args);
    else {
      const kind = command.publishes ? 'unrepeatable' : command.write ? 'write' : 'read';
      this.channels.forward(route, new ForwardedCall(kind, frameOf(args, parser)));
    }
  }

  override unblock(ending: (reply: RewindableReply) => void): Promise<boolean> | null {
    if (this.#blocked === null) return null;
    const { shard, call } = this.#blocked;
    return this.channels
      .to(shard)
      .withdraw(call, encodedReply(this.session.reply.protocol, ending));
  }

  /** A cluster client sees only the clients of the process that it asks. */
  override unblockDistant(id: string, reason: string): boolean {
    return !this.redirects() && unblockDistant(this.network, this.session, id, reason);
  }

  override askToReach(route: string, position: number): boolean {
    const shard = shardOfRoute(route);
    if (!this.channels.isDistant(shard)) return super.askToReach(route, position);
    return this.channels.askToReach(shard, route, position);
  }

  override watch(watcher: number, keys: readonly string[]): void {
    super.watch(watcher, keys);
    this.transactions.watching(keys);
  }

  override unwatch(watcher: number | null): void {
    this.transactions.unwatch();
    super.unwatch(watcher);
  }

  override commit(queue: TransactionQueue, watcher: number | null): void {
    this.transactions.unwatch();
    super.commit(queue, watcher);
  }

  override answer(write: () => void): void {
    if (this.order.length > 0) this.order.add(write);
    else super.answer(write);
  }

  override holdUntilAnswered(): void {
    this.session.gate.barrier = 'shards';
  }

  override deliver(): void {
    const { gate } = this.session;
    this.order.deliver();
    if (gate.barrier === 'shards' && this.unanswered === 0) gate.barrier = null;
  }

  override resume(): void {
    this.channels.resume();
  }

  override close(): void {
    this.channels.close();
  }

  /** Moves a command that waits in this process to another member. */
  moveBlocked(): void {
    const { session } = this;
    const { blocked, context } = session;
    if (blocked === null || this.#blocked !== null) return;
    context.coordinator.unblock(session, (reply) => {
      // The client may be gone, or may have been answered meanwhile.
      if (reply !== session.reply) return;
      this.#block(this.network.index, blocked.command, blocked.args).hasWaited = true;
    });
  }

  #block(shard: number, command: RegisteredCommand, args: readonly string[]): ForwardedCall {
    const call = new ForwardedCall(command.write ? 'unrepeatable' : 'read', encodeCommand(args));
    call.dependsOnStart = command.info.name === 'xread' && args.some(isRelativeId);
    call.onWaiting = () => this.session.waitBegan();
    call.onReply = (reply) => {
      this.#blocked = null;
      const isError = typeOf(reply) === '-';
      if (isError && this.session.wait.dropsError(textOf(reply).slice(1))) call.reply = '';
    };
    this.#blocked = { shard, call };
    this.session.block(command, args);
    this.channels.forward(shard, call);
    return call;
  }

  #routeWithoutKeys(command: RegisteredCommand, args: readonly string[]): Route {
    const { name } = command.info;
    const { isOpen } = this.session.transactions;
    const { index, count, isServing } = this.network;
    if (name === 'exec') return this.transactions.routeOfExec();
    if (name === 'watch') return isOpen ? here : this.transactions.routeOfWatch(args);
    if (independent.has(name)) return here;
    // A guest would not know that its client expects a replica.
    if (name === 'role' && this.session.portKind === 'replica') return this.whenAnswered(here);
    // The scripts of a pinned database run in shard 0, whichever port has loaded them.
    const isForPinned = name.startsWith('script|') && this.isPinned(this.session.db);
    if (spanningCommandOf(name, this.redirects() && !isForPinned) !== undefined) {
      if (!isOpen) return this.whenAnswered(spanning);
      if (name === 'info') return here;
      return `CROSSSLOT A transaction runs in one shard, and '${name}' needs all of them. Send it outside MULTI`;
    }
    if (command.data !== null) return this.routeOfSlot(noSlot, false);
    if (ofMembers.test(name)) {
      if (isServing) return this.order.length === 0 ? here : later;
      const near = allShards(count).find((shard) => this.network.isNear(shard));
      return this.whenAnswered(near ?? index);
    }
    if (isOpen && name !== 'reset' && name !== 'quit') return here;
    this.channels.stateChanged();
    return this.whenAnswered(here);
  }
}

function isRelativeId(arg: string): boolean {
  return arg === '$' || arg === '+';
}

function frameOf(args: readonly string[], parser: RequestParser): string | Buffer {
  const { inline, frameStart, frameEnd } = parser;
  if (inline || frameEnd - frameStart > textFrameBytesMax) return ownFrame(args, parser);
  return parser.frameText();
}
