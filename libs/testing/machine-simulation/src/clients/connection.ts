import type { Cancel } from '@kiwi/kernel';
import type { Network } from '@kiwi/listener';
import { encodeCommand, ReplyDecoder } from '@kiwi/resp-protocol';
import { ErrorReply, plainReply } from '@kiwi/resp-protocol/testing';
import type { PlainReply } from '@kiwi/resp-protocol/testing';
import type { SimulatedSocket } from '../network/simulated-socket.ts';
import type { Stage } from '../stage/stage.ts';
import { Violation } from '../violation.ts';
import { describeCommand, describeOutcome, describeReply } from './call.ts';
import type { Call, Command } from './call.ts';
import { isExcluded, lost, outcomeOf } from './outcome.ts';
import type { Outcome } from './outcome.ts';

export interface SendOptions {
  /** The errors that belong to the command, such as `/^NOSCRIPT/`. They count as replies. */
  readonly expected?: RegExp;
  /** How long the client waits for the next bytes before it hangs up. It may be infinite. */
  readonly patienceMs?: number;
  /**
   * Whether the client hangs up only if the node has lost the connection. A reply that never comes
   * then keeps the workload from stopping, which is a violation of liveness.
   */
  readonly isReplyDue?: boolean;
}

export interface ConnectionListener {
  /** Gets the pushes of RESP3, and the messages of a subscriber in RESP2. */
  readonly onPush?: (items: readonly PlainReply[], connection: Connection) => void;
  readonly onClose?: (connection: Connection) => void;
  /** Whether its workload makes a node close the connection, as with CLIENT KILL. */
  readonly isDoomed?: boolean;
}

interface Pending {
  readonly options: SendOptions;
  readonly command: Command;
  readonly sentMs: number;
  readonly end: (outcome: Outcome) => void;
}

const defaultPatienceMs = 45_000;
const messageKinds = new Set<PlainReply>(['message', 'pmessage', 'smessage']);
const confirmation = /^[ps]?(un)?subscribe$/;

/**
 * One connection of a client. A subscription must name one channel, so that it has one reply. A
 * reply that breaks the protocol or docs/using/errors.md ends the run with a violation.
 */
export class Connection {
  readonly name: string;
  readonly address: string;
  /** Whether the node has closed it in place of an error. Only checks may ask. */
  hasDroppedWait = false;
  readonly #stage: Stage;
  readonly #listener: ConnectionListener;
  readonly #socket: SimulatedSocket;
  readonly #decoder = new ReplyDecoder();
  readonly #pending: Pending[] = [];
  readonly #stopWatching: Cancel;
  /** The error that the node has kept from a waiting command. */
  #droppedError: string | null = null;
  #sent = 0;
  #isOpen = true;
  #isSubscriber = false;
  #isReading = true;
  #pausedMs = 0;
  /** The start of the pause in which the node has ended the connection, if it has. */
  #endedFromMs: number | null = null;
  #stopWaiting: Cancel | null = null;

  constructor(
    stage: Stage,
    network: Pick<Network, 'connect'>,
    name: string,
    address: string,
    listener: ConnectionListener,
  ) {
    this.name = name;
    this.address = address;
    this.#stage = stage;
    this.#listener = listener;
    const [host = '', port] = address.split(':');
    this.#socket = network.connect({ host, port: Number(port), tls: null }) as SimulatedSocket;
    this.#stopWatching = stage.cluster.onLog(({ event, fields }) => {
      if (event === 'wait_dropped' && fields['client'] === this.localAddress)
        this.#droppedError = String(fields['reason']);
    });
    this.#socket.on('data', (chunk: Buffer) => this.#receive(chunk));
    this.#socket.on('error', (error) => this.close(error.message));
    this.#socket.on('end', () => this.#endedByNode());
    this.#socket.on('close', () => this.close('the connection was closed'));
  }

  /** The address by which the nodes know the client. */
  get localAddress(): string {
    return `${this.#socket.localAddress}:${this.#socket.localPort}`;
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** Whether the node takes the connection for open. Only checks may ask. */
  get isOpenAtNode(): boolean {
    return this.#socket.tcp.isPeerOpen;
  }

  /** Writes the commands at once, without waiting for earlier replies. No promise rejects. */
  pipeline(commands: readonly Command[], options: SendOptions = {}): Promise<Call>[] {
    const calls = commands.map((command) => this.#begin(command, options));
    if (this.isOpen) {
      this.#socket.write(Buffer.concat(commands.map(encodeCommand)));
      if (this.#stopWaiting === null) this.#waitAnew();
    }
    return calls;
  }

  send(command: Command, options: SendOptions = {}): Promise<Call> {
    return this.pipeline([command], options)[0] as Promise<Call>;
  }

  /** Leaves the replies in the buffers of the network and of the node. */
  stopReading(): void {
    this.#isReading = false;
    this.#pausedMs = this.#stage.scheduler.now;
    this.#socket.pause();
    this.#waitAnew();
  }

  resumeReading(): void {
    if (!this.isOpen) return;
    this.#isReading = true;
    if (!this.#socket.tcp.isPeerOpen) this.#endedFromMs ??= this.#pausedMs;
    this.#socket.resume();
    this.#waitAnew();
  }

  /** Hangs up. The commands in flight have an unknown outcome. */
  close(reason = 'the client hung up'): void {
    if (!this.isOpen) return;
    this.#socket.destroy();
    this.#end(reason);
  }

  /** Forgets the connection without a word, so the node takes it for open. */
  vanish(): void {
    if (!this.isOpen) return;
    this.#socket.tcp.vanish();
    this.#end('the client vanished');
  }

  #begin(command: Command, options: SendOptions): Promise<Call> {
    const { scheduler, isTracing } = this.#stage;
    const sent = { connection: this.name, sequence: this.#sent++, command, sentMs: scheduler.now };
    if (isTracing) this.#stage.note(this.name, `> ${describeCommand(command)}`);
    this.#isSubscriber ||= /^[PS]?SUBSCRIBE$/i.test(command[0] ?? '');
    return new Promise((resolve) => {
      const end = (outcome: Outcome): void => {
        if (isTracing) {
          const text = `${describeCommand(command)} -> ${describeOutcome(outcome)}`;
          this.#stage.note(this.name, `< ${text}`);
        }
        resolve({ ...sent, endedMs: scheduler.now, outcome });
      };
      if (this.isOpen) this.#pending.push({ command, options, sentMs: sent.sentMs, end });
      else end({ kind: 'refused', reason: 'the connection had ended' });
    });
  }

  #receive(chunk: Buffer): void {
    this.#decoder.feed(chunk);
    try {
      while (this.isOpen) {
        const reply = this.#decoder.next();
        if (reply === null) break;
        this.#take(plainReply(reply), reply.type === 'push');
      }
    } catch (error) {
      const isViolation = error instanceof Violation;
      this.#stage.scheduler.abort(isViolation ? error : this.#violation('protocol', String(error)));
    }
    this.#waitAnew();
  }

  #take(value: PlainReply, isPush: boolean): void {
    const items = Array.isArray(value) ? (value as PlainReply[]) : [];
    const [kind = null] = items;
    const isConfirmation = typeof kind === 'string' && confirmation.test(kind);
    if (isPush ? !isConfirmation : this.#isSubscriber && messageKinds.has(kind)) {
      this.#stage.note(this.name, `< push ${describeReply(value)}`);
      this.#listener.onPush?.(items, this);
      return;
    }
    const pending = this.#pending.shift();
    if (pending === undefined) {
      throw this.#violation('protocol', `nothing asked for ${describeReply(value)}`);
    }
    const outcome = outcomeOf(value, pending.options.expected);
    if (outcome === null) {
      const text = `${describeCommand(pending.command)} got ${describeReply(value)}`;
      throw this.#violation('errors', text);
    }
    if (outcome.kind !== 'reply') {
      this.#stage.reached(`reply ${outcome.reason.replace(/\d+/g, 'N').slice(0, 60)}`);
      const isRedirect = outcome.reason.startsWith('MOVED ') && this.#isAtClusterPort;
      if (!isRedirect && !isExcluded(outcome))
        this.#disturb(pending.sentMs, `${describeCommand(pending.command)} got ${outcome.reason}`);
    }
    pending.end(outcome);
  }

  #waitAnew(): void {
    this.#stopWaiting?.();
    this.#stopWaiting = null;
    const [oldest] = this.#pending;
    if (oldest === undefined || !this.#isReading) return;
    const { patienceMs = defaultPatienceMs, isReplyDue = false } = oldest.options;
    if (patienceMs === Infinity) return;
    this.#stopWaiting = this.#stage.scheduler.after(patienceMs, () => {
      if (isReplyDue && this.#socket.tcp.isPeerOpen) this.#waitAnew();
      else this.close(`no reply within ${Math.round(patienceMs)} ms`);
    });
  }

  /** The checks hold a dropped wait to its error, because a lost reply would excuse much more. */
  #endedByNode(): void {
    if (this.#droppedError !== null && this.#pending.length > 0) {
      this.hasDroppedWait = true;
      this.#take(new ErrorReply(this.#droppedError), false);
    }
    if (this.isOpen && this.#listener.isDoomed !== true)
      this.#disturb(
        this.#endedFromMs ?? this.#stage.scheduler.now,
        'the node closed the connection',
      );
    this.close('the node closed the connection');
  }

  get #isAtClusterPort(): boolean {
    return !this.#stage.cluster.addresses.includes(this.address);
  }

  /** Ends the run if no fault can explain what has happened to something from this time. */
  #disturb(sinceMs: number, evidence: string): void {
    if (sinceMs < this.#stage.faults.calmFromMs) return;
    this.#stage.scheduler.abort(this.#violation('unnoticed resharding', evidence));
  }

  #end(reason: string): void {
    this.#stopWatching();
    this.#isOpen = false;
    this.#stopWaiting?.();
    this.#stage.note(this.name, `closed: ${reason}`);
    for (const { end } of this.#pending.splice(0)) end(lost(reason));
    this.#listener.onClose?.(this);
  }

  #violation(promise: string, evidence: string): Violation {
    return new Violation(promise, `${this.name} at ${this.address}: ${evidence}`);
  }
}
