import { messageOf } from '@kiwi/kernel';
import { onAbort, signalOf } from './abort.ts';
import { demand } from './errors.ts';
import { Intake } from './intake.ts';
import { isWellFormed } from './machine/value-tree.ts';
import { Outbox } from './outbox.ts';
import type { Parts } from './parts.ts';
import { onPeerMessage, peerKind } from './peer-messages.ts';
import type { SubmitOptions } from './replica.ts';
import { stampBatch } from './state/batch.ts';
import type { RequestName } from './state/batch.ts';

/** The way of commands into the log: from this member to the leader, and from others to it. */
export class Writes {
  readonly session: string;
  readonly outbox: Outbox;
  readonly #parts: Parts;

  constructor(parts: Parts) {
    const { settings, state, node, life } = (this.#parts = parts);
    const { clock, random, serialsFrom } = settings.world;
    this.session = random.bytes(12).toString('base64');
    this.outbox = new Outbox({
      session: this.session,
      timeoutMs: settings.timeoutMs,
      clock,
      serialsFrom,
      appliedIndex: () => state.index,
      isLeader: () => node.role === 'leader',
      send: (data) => this.#send(data),
      decodeResult: state.resultCodec.decode,
    });
    const intake = new Intake((data) => this.offer(data));
    onPeerMessage(parts, 'batch', (from, data) => {
      node.peerAwaits(from);
      intake.receive(from, data, node.term);
    });
    node.on('leader', () => this.outbox.leaderChanged());
    onAbort(life.signal, () => this.outbox.close(messageOf(life.signal.reason)));
  }

  submit(command: unknown, options?: SubmitOptions): Promise<unknown> {
    const { settings, state, life } = this.#parts;
    demand(!state.isApplying, 'apply must not submit, because every member would do so');
    return new Promise((resolve, reject) => {
      life.assertOpen();
      const signal =
        options === undefined ? undefined : signalOf('submit', options, ['requestId', 'since']);
      const name = options === undefined ? null : nameOf(options, settings.requestIdMs);
      this.outbox.add(state.admit(command), name, { resolve, reject }, signal);
    });
  }

  /** Appends a batch if this member leads, and returns whether the log has taken it. */
  offer(data: Buffer): boolean {
    const { node, settings } = this.#parts;
    const { clock } = settings.world;
    return node.offer([stampBatch(data, clock.wallClock(), clock.now())]) === 'accepted';
  }

  #send(data: Buffer): boolean {
    const { node, transport } = this.#parts;
    if (node.role === 'leader') return this.offer(data);
    return node.leader !== null && transport.sendPeer(node.leader, peerKind.batch, data);
  }
}

function nameOf(options: SubmitOptions, keepMs: number): RequestName | null {
  const { requestId: id, since } = options;
  if (id === undefined && since === undefined) return null;
  demand(
    typeof id === 'string' && id !== '' && id.length <= 256 && isWellFormed(id),
    'requestId must be a string of 1 to 256 characters',
  );
  demand(since === undefined || Number.isFinite(since), 'since must be a Unix time in ms');
  return [id, keepMs, since ?? null];
}
