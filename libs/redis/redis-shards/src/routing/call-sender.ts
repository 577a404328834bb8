import { changesSomething, encodedReply, selectedDatabase } from '@kiwi/redis-server';
import type { QueuedCommand, RegisteredCommand, Session } from '@kiwi/redis-server';
import { encodeCommand, textOf, typeOf } from '@kiwi/resp-protocol';
import type { RewindableReply } from '@kiwi/state-machine';
import { DividedCall } from '../division/divided-call.ts';
import type { Division } from '../division/division.ts';
import type { TransactionDivision } from '../division/transaction-division.ts';
import { ForwardedCall } from '../forwarding/forwarded-call.ts';
import type { CallKind } from '../forwarding/forwarded-call.ts';
import type { SessionChannels } from '../forwarding/session-channels.ts';
import { fitsLane, laneRequestBytesMax } from '../lanes/lane-commands.ts';
import { proxyRequest } from '../proxy/proxy-protocol.ts';

/** The connection commands that a proxy can run for its client. */
const portable = /^(?:once|ping|echo|time|info|select|unwatch|s?publish|pubsub\|.*|ft\.\w+)$/;

/** The error line for a transaction that no proxy can run. Null for any other. */
export function refusalOfProxy(commands: readonly QueuedCommand[]): string | null {
  const bound = commands.find(({ command }) => !command.data && !portable.test(command.info.name));
  if (bound === undefined) return null;
  return `CROSSSLOT This transaction runs in another shard, where '${bound.command.info.name}' has no effect. Send it outside MULTI`;
}

/** Turns a client's commands and transactions into calls of its channels. */
export class CallSender {
  private readonly session: Session;
  private readonly channels: SessionChannels;
  private blocked: { readonly shard: number; readonly call: ForwardedCall } | null = null;

  constructor(session: Session, channels: SessionChannels) {
    this.session = session;
    this.channels = channels;
  }

  /** Whether a command that may wait has gone to a proxy. */
  get isBlocked(): boolean {
    return this.blocked !== null;
  }

  command(
    shard: number,
    command: RegisteredCommand,
    args: readonly string[],
    frame: string | Buffer,
  ): ForwardedCall {
    const kind = command.publishes ? 'unrepeatable' : command.write ? 'write' : 'read';
    const call = new ForwardedCall(kind, frame);
    const { tracking, once, subscriptions } = this.session;
    call.mayBeLogged = command.isFastRead && tracking === null;
    const isShort = typeof frame === 'string' && frame.length <= laneRequestBytesMax;
    const needsSession = tracking !== null || once !== null || subscriptions.isActive;
    call.fitsLane = isShort && !needsSession && fitsLane(command, args);
    this.channels.forward(shard, call);
    return call;
  }

  divided(division: Division, command: RegisteredCommand): void {
    DividedCall.ofCommand(division, command.write).send(this.session, this.channels, command);
  }

  blocking(shard: number, command: RegisteredCommand, args: readonly string[]): ForwardedCall {
    const session = this.session;
    const call = new ForwardedCall(command.write ? 'unrepeatable' : 'read', encodeCommand(args));
    call.dependsOnStart = command.info.name === 'xread' && args.some(isRelativeId);
    call.onWaiting = () => session.waitBegan();
    call.onReply = (reply) => {
      this.blocked = null;
      const isError = typeOf(reply) === '-';
      if (isError && session.wait.dropsError(textOf(reply).slice(1))) call.reply = '';
    };
    this.blocked = { shard, call };
    session.wait.block(command, args);
    this.channels.forward(shard, call);
    return call;
  }

  /** See `Destination.unblock`. */
  unblock(ending: (reply: RewindableReply) => void): Promise<boolean> | null {
    if (this.blocked === null) return null;
    const { shard, call } = this.blocked;
    return this.channels
      .to(shard)
      .withdraw(call, encodedReply(this.session.reply.protocol, ending));
  }

  /** @param watchEpoch see `ForwardedCall.watchEpoch` */
  transaction(shard: number, commands: readonly QueuedCommand[], watchEpoch: number | null): void {
    const session = this.session;
    const frames = commands
      .filter(({ command }) => !command.isExec)
      .map(({ frame, args }) => (frame.length > 0 ? frame : encodeCommand(args)));
    const guard = commands.find(({ command }) => command.isExec);
    const call = transactionCall(this.kindOf(commands), frames, guard?.frame);
    call.watchEpoch = watchEpoch;
    if (commands.some(({ command }) => command.session?.barrier === true)) {
      session.gate.barrier = 'shards';
      call.onReply = (reply) => {
        if (/^\*\d/.test(textOf(reply)))
          session.attributes.db = databaseAfter(commands, session.db);
        this.channels.stateChanged();
      };
    }
    this.channels.forward(shard, call);
  }

  dividedTransaction(division: TransactionDivision, commands: readonly QueuedCommand[]): void {
    const { command } = commands[0] as QueuedCommand;
    const kind = this.kindOf(commands);
    const subcalls = division.subcalls.map((subcall) => ({
      ...subcall,
      call: transactionCall(kind, subcall.commands.map(encodeCommand)),
    }));
    const call = new DividedCall(subcalls, (replies) =>
      division.joinedReply(replies, command.write),
    );
    call.send(this.session, this.channels, command);
  }

  /** A ticket covers only data commands, and the reads under it are not tracked. */
  private kindOf(commands: readonly QueuedCommand[]): CallKind {
    const session = this.session;
    if (!commands.some(({ command, args }) => changesSomething(session, command, args)))
      return 'read';
    const isPlain =
      commands[0]?.command.isOnce === true ||
      commands.every(({ command }) => command.data !== null);
    return isPlain && session.tracking === null ? 'write' : 'unrepeatable';
  }
}

function transactionCall(
  kind: CallKind,
  frames: readonly Buffer[],
  exec = encodeCommand(['EXEC']),
): ForwardedCall {
  const request = [encodeCommand([proxyRequest.begin]), ...frames, exec];
  const call = new ForwardedCall(kind, Buffer.concat(request));
  call.leadingReplies = 1 + frames.length;
  return call;
}

function databaseAfter(commands: readonly QueuedCommand[], before: number): number {
  const selects = commands.filter(({ command }) => command.info.name === 'select');
  return selects.reduce((db, { args }) => selectedDatabase(args[1]) ?? db, before);
}

function isRelativeId(arg: string): boolean {
  return arg === '$' || arg === '+';
}
