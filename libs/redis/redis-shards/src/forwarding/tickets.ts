import type { Clock, Randomness } from '@kiwi/kernel';
import { encodeRequest, proxyRequest } from '../proxy/proxy-protocol.ts';
import type { ForwardedCall } from './forwarded-call.ts';

/** Names the writes and pops of one channel, so that any member of the shard recognizes them. */
export class Tickets {
  /** The number of the last ticket whose call has its reply. */
  answeredSequence: number;
  private readonly clock: Pick<Clock, 'now'>;
  private readonly random: Randomness;
  private sender = '';
  private lastPop: number;
  private lastSequence: number;

  constructor(clock: Pick<Clock, 'now'>, random: Randomness, serialsFrom: number) {
    this.clock = clock;
    this.random = random;
    this.lastPop = this.lastSequence = this.answeredSequence = serialsFrom;
  }

  /**
   * Returns the request that goes before a write.
   * @param serial the shard's `Receipts.serial`, as the present proxy has told it
   */
  ticketFor(call: ForwardedCall, serial: number): string {
    call.sequence ||= ++this.lastSequence;
    if (!call.isInDoubt) {
      call.firstSentMs = this.clock.now();
      call.serialBefore = serial;
    }
    const retry = call.isInDoubt ? 1 : 0;
    const numbers = [call.sequence, this.answeredSequence + 1, retry, call.serialBefore];
    return encodeRequest(proxyRequest.ticket, this.name, ...numbers.map(String));
  }

  /** Gives a pop a new name, and returns the request that goes before it. */
  namePop(call: ForwardedCall): string {
    call.popName = `${this.name}.${++this.lastPop}`;
    return encodeRequest(proxyRequest.pop, call.popName);
  }

  /** A name for the channel that no other one has. */
  private get name(): string {
    return (this.sender ||= this.random.bytes(9).toString('base64url'));
  }
}
