/**
 * Keeps client libraries from repeating writes. They take CLUSTERDOWN, LOADING and TRYAGAIN to mean
 * that the server runs nothing, and send all that they have sent together again:
 *
 * - redis-py after LOADING in any reply, also inside that of EXEC.
 * - go-redis after any of these codes in the first reply.
 * - Both after five seconds without their replies.
 *
 * So an error has the code UNAVAILABLE in those places, unless no write of the pipeline has run or
 * will run. And the commands that wait behind a time-out are refused with it, so that they do not
 * each begin a wait of their own.
 *
 * Clients do not say where a pipeline ends. Here it is all that arrives until the connection is
 * idle, and a doubt costs only the better known code.
 */
import type { ReplyEncoder } from '@kiwi/resp-protocol';
import type { RegisteredCommand } from './command-registry.ts';
import { runsScript } from './command-traits.ts';
import { isOutageError } from './outage.ts';

const nothingRan = /^(?:CLUSTERDOWN|LOADING|TRYAGAIN) /;
const behindFailure =
  'CLUSTERDOWN An earlier command of this connection could not be served; the command was not executed';

/** A long pipeline arrives in pieces, and the node may answer one before it gets the next. */
const gapMsMax = 100;

const unavailable = (line: string): string => line.replace(nothingRan, 'UNAVAILABLE ');

interface PipelineClient {
  /** The process of a proxy's client knows the pipeline. */
  readonly isProxy: boolean;
  readonly traffic: { readonly bytesIn: number; readonly lastInputMs: number };
  readonly input: Readonly<{ unrunBytes: number } & Record<InputFlag, boolean>>;
  readonly closing: { hasLeft(): boolean };
  readonly output: { readonly placeholders: object | null };
  readonly transactions: {
    readonly isRunning: boolean;
    readonly queued: { readonly failed: boolean } | null;
  };
}

type InputFlag = 'hasUnrun' | 'isStalled' | 'isPaused';

/** The commands that a connection has sent since it was last idle. */
export class Pipeline {
  /** The input counts each one when it reads it. */
  commands = 0;
  private readonly session: PipelineClient;
  private first: RegisteredCommand | null = null;
  private writes = 0;
  private refusals = 0;
  private hasReplied = false;
  private lastWriteMs = -Infinity;
  /** Whether it may be the rest of a pipeline whose writes are answered already. */
  private mayFollowWrite = false;
  /** The commands that end within this many bytes of the connection's input do not run. */
  private refusedBytes = 0;

  constructor(session: PipelineClient) {
    this.session = session;
  }

  /** @param isRest whether another process may have run its first commands */
  begin(isRest: boolean): void {
    this.commands = this.writes = this.refusals = 0;
    this.first = null;
    this.hasReplied = false;
    this.mayFollowWrite = isRest;
  }

  /** No further command of the connection may use data. */
  refuseRest(): void {
    this.refusedBytes = Infinity;
  }

  /** The error line for the command that was read last, or null if it may run. */
  refusalOf(command: RegisteredCommand): string | null {
    if (this.refusedBytes === 0) return null;
    const { traffic, input, transactions } = this.session;
    if (traffic.bytesIn - input.unrunBytes > this.refusedBytes) {
      this.refusedBytes = 0;
      return null;
    }
    // MULTI, SELECT and their like must run, because they decide what later commands mean.
    if (transactions.queued !== null) return command.isExec ? behindFailure : null;
    const usesData = command.data !== null || command.session?.usesData === true;
    return usesData && !command.whileLoading ? behindFailure : null;
  }

  admitted(command: RegisteredCommand): void {
    const { traffic, transactions } = this.session;
    const { queued } = transactions;
    if (this.commands === 1) this.first = command;
    if (queued === null ? command.mayWrite : command.isExec && !queued.failed) {
      this.writes++;
      this.lastWriteMs = traffic.lastInputMs;
    } else if (command.session?.usesData === true) {
      // A query gets LOADING from a node that runs writes.
      this.mayFollowWrite ||= traffic.lastInputMs - this.lastWriteMs < gapMsMax;
    }
  }

  /** Counts a command that is like the one admitted last, and has bypassed the input. */
  repeated(command: RegisteredCommand): void {
    this.commands++;
    if (command.write) this.writes++;
  }

  /** Takes the line of an error when it is written, and returns what the client gets. */
  errorLine(line: string): string {
    const { transactions, output, input, traffic, closing, isProxy } = this.session;
    if (transactions.isRunning || output.placeholders !== null) return unavailable(line);
    const isLoading = line.startsWith('LOADING ');
    if (nothingRan.test(line)) this.refusals++;
    const hasOtherWrite = this.mayFollowWrite || (this.writes > 0 && this.commands > 1);
    const keepsCode = !isLoading || !hasOtherWrite || isProxy;
    const isOutage = isLoading || isOutageError(line);
    if (
      (isLoading && keepsCode) ||
      (isOutage && (input.isStalled || (!isProxy && closing.hasLeft())))
    )
      this.refusedBytes = Math.max(this.refusedBytes, traffic.bytesIn);
    return keepsCode ? line : unavailable(line);
  }

  /** Call it before replies leave. By then, more is known than when the first was written. */
  checkFirst(replies: ReplyEncoder): void {
    if (this.hasReplied || replies.length === 0) return;
    this.hasReplied = true;
    if (this.refusals === 0 || this.session.isProxy || this.mayBeRepeated) return;
    const taken = replies.take();
    const [head = '', ...rest] = typeof taken === 'string' ? [taken] : taken;
    const isOfScript = this.first !== null && runsScript(this.first);
    // Kiwi never answers a script with TRYAGAIN, so that is the script's own result.
    const isKept = !head.startsWith('-') || (isOfScript && head.startsWith('-TRYAGAIN'));
    replies.raw(isKept ? head : `-${unavailable(head.slice(1))}`);
    for (const piece of rest) replies.raw(piece);
  }

  private get mayBeRepeated(): boolean {
    const { input, traffic } = this.session;
    const laterWrites = this.writes - Number(this.first?.mayWrite === true);
    if (laterWrites > 0 && this.refusals < this.commands) return false;
    return !input.hasUnrun || (this.refusedBytes >= traffic.bytesIn && !input.isPaused);
  }
}
