/**
 * Sends the commands again that their shard has turned back, because their slots have moved or are
 * frozen; see `SlotGate` in `@kiwi/state-machine`. What the table holds back waits here too.
 *
 * Steps:
 *
 * 1. The command keeps its place among the replies, and the client's input waits.
 * 2. When no other call of the client is in flight, the connection takes a newer table.
 * 3. The commands go out again in their order, up to the first whose keys are still moving. They
 *    always go to proxies, because their replies have places already.
 * 4. That repeats until none is left. A command gets an error after the time-out of a request,
 *    which starts again when the client gets an earlier reply.
 *
 * Invariant: the commands for one key come back in the client's order, because they have all gone
 * the same way. So none passes another.
 */
import { withRestOfWait } from '@kiwi/commands';
import type { TurnBacks } from '@kiwi/coordinator';
import { encodedReply, innerCall, parseOnce, queuedGuardOf, withOnce } from '@kiwi/redis-server';
import type { QueuedCommand, RegisteredCommand, Session } from '@kiwi/redis-server';
import { encodeCommand, replayRequestLimits, RequestParser } from '@kiwi/resp-protocol';
import { calledAsUser, noSlot, tokenCallsAt, tokenIn } from '@kiwi/state-machine';
import type { RewindableReply } from '@kiwi/state-machine';
import { TransactionDivision } from '../division/transaction-division.ts';
import { OrderedCall } from '../forwarding/forwarded-call.ts';
import type { ForwardedCall } from '../forwarding/forwarded-call.ts';
import { slotsMoving } from '../replies.ts';
import type { SpanningCall, SpanningCommand } from '../spanning-call.ts';
import { spanningCommandOf } from '../spanning/spanning-commands.ts';
import { refusalOfProxy } from './call-sender.ts';
import type { CallSender } from './call-sender.ts';
import type { Place, Placement } from './placement.ts';
import { closed, spanning } from './route.ts';

/** A command goes out again after this time, even if its shard has had nothing new to tell. */
const patienceMs = 100;
const noFrame = Buffer.alloc(0);

/** One command, or those of a transaction. */
interface Request {
  readonly commands: readonly QueuedCommand[];
  readonly isTransaction: boolean;
  /** Its watch has ended in the shard that turned it back, so the transaction fails. */
  readonly isWatched: boolean;
}

interface Retry extends Request {
  /** It takes the reply. */
  readonly call: OrderedCall;
}

type Router = SpanningCall['router'] & {
  readonly placement: Placement;
  readonly sender: CallSender;
};

export class Retries implements TurnBacks {
  hasAny = false;
  private readonly session: Session;
  private readonly router: Router;
  /** Those that have come back since the last round. They are older than those that it has left. */
  private returned: Retry[] = [];
  private left: Retry[] = [];
  /** The shards that have turned them back. */
  private readonly shards = new Set<number>();
  private isWorking = false;
  /** When a round last found new replies. Until then, a command has waited for its turn. */
  private progress = { deliveries: -1, atMs: 0 };
  /** Ends the wait of a command for all shards. */
  private ending: SpanningCall['ending'] | null = null;

  constructor(session: Session, router: Router) {
    this.session = session;
    this.router = router;
  }

  /** While it is true, the client's next command must wait. */
  get isActive(): boolean {
    return this.isWorking || this.returned.length + this.left.length > 0;
  }

  command(args: readonly string[]): void {
    const once = tokenIn(args);
    const call = calledAsUser(once === null ? args : args.slice(tokenCallsAt));
    const commands = [{ ...this.queued(call), once }];
    this.local({ commands, isTransaction: false, isWatched: false });
  }

  action(action: () => void): void {
    this.router.channels.order.addEarly(action);
  }

  /** Takes what was submitted in this process. */
  local(request: Request): void {
    const call = new OrderedCall();
    this.hasAny = true;
    this.router.channels.order.addEarly(call);
    this.add(request, call, this.router.network.index);
  }

  forwarded(shard: number, call: ForwardedCall): void {
    const isTransaction = call.leadingReplies > 0;
    const calls = callsIn(call.request);
    const commands = (isTransaction ? calls.slice(1, -1) : calls).map((args) => this.queued(args));
    const exec = calls.at(-1) as string[];
    if (isTransaction && exec.length > 1) {
      const guard = queuedGuardOf(this.queued(exec).command, exec);
      commands.splice(commands[0]?.command.isOnce === true ? 1 : 0, 0, guard);
    }
    this.add({ commands, isTransaction, isWatched: call.watchEpoch !== null }, call, shard);
  }

  /** Takes what the table holds back. All earlier commands of the client are answered. */
  hold(commands: readonly QueuedCommand[], isTransaction: boolean): void {
    const call = new OrderedCall();
    this.router.channels.order.add(call);
    this.add({ commands, isTransaction, isWatched: false }, call, null);
  }

  /** Ends the wait of a blocking command that is here. Returns false if there is none. */
  unblock(ending: (reply: RewindableReply) => void): boolean {
    const session = this.session;
    if (this.ending !== null) {
      this.ending.reason = 'timeout';
      this.ending.onEnd?.();
      return true;
    }
    const list = [this.left, this.returned].find((retries) => this.mayBlock(retries.at(-1)));
    list?.pop()?.call.answer(encodedReply(session.reply.protocol, ending));
    if (list !== undefined) session.context.clock.atEndOfTurn(() => session.settled());
    return list !== undefined;
  }

  /** Call it when a call of the client has been answered or turned back. */
  progressed(): void {
    if (!this.isActive || this.isWorking || this.session.closed) return;
    if (!this.router.channels.isIdle) return;
    this.isWorking = true;
    void this.work().then(() => {
      this.isWorking = false;
      this.session.settled();
    });
  }

  close(): void {
    this.returned = [];
    this.left = [];
  }

  private add(request: Request, call: OrderedCall, shard: number | null): void {
    const { context, tracking } = this.session;
    call.turnedBackMs ??= context.clock.now();
    // A proxy in this process tracks no keys, and other invalidations may have come too early.
    if (tracking !== null) call.afterReply(() => this.session.tracking?.invalidate(null));
    if (this.returned.push({ ...request, call }) === 1)
      context.clock.atEndOfTurn(() => this.progressed());
    if (shard !== null) this.shards.add(shard);
  }

  /** One round. `Session.settled` begins the next one if it has sent nothing. */
  private async work(): Promise<void> {
    const { channels } = this.router;
    const atMs = this.session.context.clock.now();
    await this.awaitNews();
    const { deliveries } = channels.order;
    if (deliveries !== this.progress.deliveries) this.progress = { deliveries, atMs };
    channels.takeTable();
    this.hasAny = false;
    const retries = (this.left = this.returned.splice(0).concat(this.left));
    let done = 0;
    for (const retry of retries) {
      const place = this.placeOf(retry);
      const runsAlone = place === spanning || this.mayBlock(retry);
      if (place === closed || (runsAlone && !channels.isIdle)) break;
      if (place === spanning) {
        retries.splice(0, done + 1);
        return retry.call.answer(await this.runSpanning(retry));
      }
      this.send(retry, place);
      done++;
    }
    retries.splice(0, done);
  }

  private async awaitNews(): Promise<void> {
    const { network, channels } = this.router;
    const { clock } = this.session.context;
    const endMs = clock.now() + patienceMs;
    const hasNews = (shard: number) =>
      network.table.epochOf(shard) > channels.table.epochOf(shard) || shard >= network.count;
    const shards = [...this.shards];
    this.shards.clear();
    const [first] = this.left;
    const isHeld = shards.length === 0 && (!first || this.placeOf(first) === closed);
    await (isHeld ? network.tableAfter(channels.table) : undefined);
    while (!shards.every(hasNews) && clock.now() < endMs) await network.tableAfter(network.table);
  }

  private placeOf({ commands, isTransaction, isWatched, call }: Retry): Place {
    const { placement, network } = this.router;
    const { context, db } = this.session;
    const first = commands[0] as QueuedCommand;
    if (isWatched) return noSlot;
    const waitedMs = context.clock.now() - Math.max(call.turnedBackMs ?? 0, this.progress.atMs);
    if (waitedMs > network.requestTimeoutMs) return slotsMoving;
    if (isTransaction) return refusalOfProxy(commands) ?? placement.ofTransaction(commands, noSlot);
    return first.command.data === null ? noSlot : placement.ofCall(first, db, false);
  }

  private send(retry: Retry, place: Place): void {
    const { commands, isTransaction, isWatched, call } = retry;
    const { placement, sender, channels } = this.router;
    const { reply, wait } = this.session;
    if (isWatched) return call.answer(encodedReply(reply.protocol, (one) => one.nullArray()));
    const error = typeof place === 'number' ? placement.redirectionOf(place) : place;
    if (typeof error === 'string') return call.answer(`-${error}\r\n`);
    const { command, args, once = null } = commands[0] ?? this.queued(['EXEC']);
    channels.order.replace(call, () => {
      if (place instanceof TransactionDivision) return sender.dividedTransaction(place, commands);
      if (typeof place === 'object') return sender.divided(place, command);
      const shard = placement.shardOf(place as number);
      if (isTransaction) sender.transaction(shard, commands, null);
      else if (command.data !== null && command.mayBlock(args)) {
        sender.blocking(shard, command, withRestOfWait(command.data, args, wait.waitedMs));
      } else sender.command(shard, command, args, encodeCommand(withOnce(once, args)));
    });
  }

  private async runSpanning(retry: Retry): Promise<string> {
    const { command, args } = retry.commands[0] as QueuedCommand;
    const run = spanningCommandOf(command.info.name, false) as SpanningCommand;
    const ending: SpanningCall['ending'] = { reason: null, onEnd: null };
    this.ending = this.mayBlock(retry) ? ending : null;
    const call = { session: this.session, router: this.router, command, args, ending };
    const reply = await run(call).catch((error: Error) => `-ERR ${error.message}\r\n`);
    this.ending = null;
    return reply;
  }

  private mayBlock(retry: Retry | undefined): boolean {
    const [first] = retry?.isTransaction === false ? retry.commands : [];
    return first !== undefined && first.command.data !== null && first.command.mayBlock(first.args);
  }

  private queued(args: readonly string[]): QueuedCommand {
    const { commands } = this.session.context;
    const named = commands.find(args[0] as string);
    const command = named?.isOnce === true ? named : (commands.ofLogged(args) as RegisteredCommand);
    const inner = command.isOnce ? innerCall(args) : [];
    if (inner.length > 0) return { ...this.queued(inner), once: parseOnce(args) };
    return { command, args, frame: noFrame };
  }
}

/** A forwarded call keeps only its bytes, because nearly none is ever turned back. */
function callsIn(request: string | Buffer): string[][] {
  const parser = new RequestParser(replayRequestLimits);
  parser.feed(typeof request === 'string' ? Buffer.from(request, 'latin1') : request);
  const calls: string[][] = [];
  for (let args = parser.next(); args !== null; args = parser.next()) calls.push(args);
  return calls;
}
