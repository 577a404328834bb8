import { withTimeout } from '@kiwi/kernel';
import { onAbort, untilAborted } from './abort.ts';
import { packr } from './machine/codec.ts';
import { listMembers } from './members/member-list.ts';
import { memberIdOf } from './members/node-id.ts';
import type { Parts } from './parts.ts';
import { onPeerMessage, peerKind } from './peer-messages.ts';
import type { MemberHealth, MemberStatus } from './replica.ts';

/** What a member says about itself. A later release may add fields. */
interface Report {
  readonly health: MemberHealth;
  readonly commitIndex?: number;
  readonly appliedIndex?: number;
}

/** Asks the members how they are, and answers their questions. Nothing is sent unasked. */
export class Health {
  readonly #parts: Parts;
  /** The keys are random, so that a reply to an earlier run of this member matches none. */
  readonly #questions = new Map<number, (report: Report) => void>();

  constructor(parts: Parts) {
    const { transport, life } = (this.#parts = parts);
    onPeerMessage(parts, 'statusRequest', (from, data) => {
      const reply = packr.pack([packr.unpack(data), this.#ownReport()]);
      transport.sendPeer(from, peerKind.statusReply, reply);
    });
    onPeerMessage(parts, 'statusReply', (_, data) => {
      const [key, report] = packr.unpack(data) as [number, Report];
      this.#questions.get(key)?.(report);
    });
    onAbort(life.signal, () => this.#questions.forEach((end) => end({ health: 'unreachable' })));
  }

  async status(signal: AbortSignal | undefined): Promise<MemberStatus[]> {
    const { node, life } = this.#parts;
    life.assertOpen();
    const members = listMembers(node.membership);
    const reports = await untilAborted(Promise.all(members.map(({ id }) => this.#ask(id))), signal);
    life.assertOpen();
    const committed = Math.max(...reports.map(({ commitIndex = 0 }) => commitIndex));
    return members.map(({ id, address, role }, i) => {
      const { health, appliedIndex = null } = reports[i] as Report;
      const lag = appliedIndex === null ? null : Math.max(0, committed - appliedIndex);
      return { id: memberIdOf(id), address, role, health, appliedIndex, lag };
    });
  }

  async #ask(id: string): Promise<Report> {
    const { identity, transport, settings } = this.#parts;
    if (id === identity.nodeId) return this.#ownReport();
    const { clock, random } = settings.world;
    const key = random.bytes(6).readUIntBE(0, 6);
    const isSent = transport.sendPeer(id, peerKind.statusRequest, packr.pack(key));
    if (!isSent) return { health: 'unreachable' };
    const reply = new Promise<Report>((resolve) => this.#questions.set(key, resolve));
    return withTimeout(clock, settings.electionTimeoutMs, reply)
      .catch((): Report => ({ health: 'silent' }))
      .finally(() => this.#questions.delete(key));
  }

  #ownReport(): Report {
    const { commitIndex, appliedIndex } = this.#parts.node.status;
    return { health: this.#ownHealth(), commitIndex, appliedIndex };
  }

  #ownHealth(): MemberHealth {
    const { node, life } = this.#parts;
    if (node.status.suspended !== null) return 'suspended';
    if (this.#parts.state.observer?.refusal) return 'diverged';
    if (!life.isReady) return 'starting';
    return node.leader === null ? 'leaderless' : 'healthy';
  }
}
