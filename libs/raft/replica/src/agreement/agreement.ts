import { messageOf } from '@kiwi/kernel';
import type { Clock } from '@kiwi/raft-core';
import { onAbort } from '../abort.ts';
import { ReplicaError } from '../errors.ts';
import { packr } from '../machine/codec.ts';
import { digestFormat } from '../machine/digest.ts';
import { listMembers } from '../members/member-list.ts';
import { memberIdOf } from '../members/node-id.ts';
import { waitFor } from '../members/wait-for.ts';
import type { Parts } from '../parts.ts';
import { onPeerMessage, peerKind } from '../peer-messages.ts';
import type { Divergence } from '../replica.ts';
import { encodeNote } from '../state/batch.ts';
import type { CompareNote, Note, Verdict } from '../state/notes.ts';
import type { StateObserver } from '../state/observer.ts';
import type { Store } from '../state/store.ts';
import type { Writes } from '../writes.ts';
import { Comparer } from './comparer.ts';
import type { Digests, Report, Reports } from './report.ts';
import { divergenceOf } from './verdict.ts';

const tickMs = 500;
/** A comparison goes on without a member that has been silent for so long. */
const silenceMs = 3000;
const upgradeWarningMs = 60_000;

/**
 * Keeps the members' machines alike. Each member reports its version and its digests to the leader.
 * The leader logs upgrades, comparisons and their verdicts, so all act on them at the same index,
 * and a restart forgets none.
 */
export class Agreement implements StateObserver {
  readonly #parts: Parts & { readonly nodeId: string; readonly clock: Clock };
  readonly #writes: Writes;
  readonly #heard = new Map<string, { readonly report: Report; readonly atMs: number }>();
  readonly #warnings = new Set<string>();
  /** What this member does as the leader of a term. */
  #lead: { readonly term: number; readonly comparer: Comparer; version: number } | null = null;
  #round: string | null = null;
  #digests: Digests | null = null;
  #announced: Verdict | null = null;
  #isSettled = false;
  #ticks = 0;
  #cancelTick: () => void;

  constructor(parts: Parts, writes: Writes) {
    const { state, node, identity, settings, life } = parts;
    const { clock } = settings.world;
    this.#parts = { ...parts, nodeId: identity.nodeId, clock };
    this.#writes = writes;
    state.observe(this);
    onPeerMessage(parts, 'report', (from, data) => this.#receive(from, packr.unpack(data)));
    node.on('leader', () => clock.schedule(0, () => this.#step()));
    this.#cancelTick = clock.schedule(tickMs, () => this.#tick());
    onAbort(life.signal, () => this.#cancelTick());
  }

  get divergence(): Divergence | null {
    const { verdict } = this.#parts.state;
    return verdict && divergenceOf(verdict);
  }

  get refusal(): ReplicaError | null {
    const { state, nodeId } = this.#parts;
    if (!state.verdict?.outvoted.includes(nodeId)) return null;
    return new ReplicaError('REPLICA_DIVERGED', divergenceOf(state.verdict).message);
  }

  /** A learner whose program is too old will stop, so the quorum must not come to need it. */
  isFitToVote(nodeId: string): boolean {
    const needed = Math.max(this.#parts.state.version, this.#lead?.version ?? 1);
    return (this.#heard.get(nodeId)?.report.version ?? 1) >= needed;
  }

  /** Ends the start of a member that has caught up. The verdicts before its last are history. */
  async settle(): Promise<void> {
    const { settings, state, node, life } = this.#parts;
    await waitFor(settings, async () => {
      life.assertOpen();
      this.#step();
      if (this.#commonVersion() > state.version) return 'its state is being migrated';
      const isAlone = node.membership.members.length === 1;
      return isAlone && this.refusal !== null ? 'its former peers have outvoted it' : null;
    });
    this.#isSettled = true;
    this.judged();
  }

  warn(text: string): void {
    if (!this.#warnings.has(text)) this.#parts.settings.warn(text);
    this.#warnings.add(text);
  }

  judged(): void {
    const { state, settings } = this.#parts;
    if (!this.#isSettled || state.verdict === this.#announced) return;
    this.#announced = state.verdict;
    if (state.verdict !== null) settings.warn(divergenceOf(state.verdict).message);
  }

  compare(note: CompareNote, results: number | null, store: Pick<Store, 'digest'>): void {
    const { clock, state, settings, life } = this.#parts;
    const startMs = clock.now();
    const hasFailed = this.#digests?.state === null;
    const isWanted = () => this.#round === note.round && !life.signal.aborted;
    const pause = async () => {
      await new Promise<void>((resolve) => clock.schedule(0, resolve));
      if (!isWanted()) throw new Error('the comparison is over');
    };
    this.#round = note.round;
    this.#digests = null;
    this.#lead?.comparer.applied(note, state.index);
    void store
      .digest(note.isThorough, pause)
      .catch((error: unknown) => {
        if (isWanted() && !hasFailed)
          settings.warn(`its state cannot be compared: ${messageOf(error)}`);
        return null;
      })
      .then((digest) => {
        if (!isWanted()) return;
        this.#digests = { state: digest, results, costMs: clock.now() - startMs };
        this.#step();
      });
  }

  get #report(): Report {
    const { state } = this.#parts;
    const { session } = this.#writes;
    return {
      session,
      version: state.newestVersion,
      digestFormat,
      appliedIndex: state.index,
      round: this.#round,
      digests: this.#digests,
      knowsDirectories: true,
    };
  }

  #receive(from: string, report: Report): void {
    const { node, clock } = this.#parts;
    if (!node.membership.members.some(({ id }) => id === from)) return;
    if (!Number.isInteger(report.version)) throw new Error('it has no version');
    this.#heard.set(from, { report, atMs: clock.now() });
    this.#direct();
  }

  #tick(): void {
    const { clock, node, state, nodeId } = this.#parts;
    this.#cancelTick = clock.schedule(tickMs, () => this.#tick());
    this.#ticks++;
    const ids = node.membership.members.map(({ id }) => id);
    for (const id of this.#heard.keys()) if (!ids.includes(id)) this.#heard.delete(id);
    this.#step();
    if (node.leader !== nodeId) return;
    if (this.refusal !== null) this.#handOver();
    if (state.version === state.newestVersion) return;
    if ((this.#ticks * tickMs) % upgradeWarningMs !== 0) return;
    const reports = this.#reports(silenceMs);
    const old = ids.filter((id) => (reports.get(id)?.version ?? 1) < state.newestVersion);
    const names = old.map(memberIdOf).join(', ');
    if (names !== '') this.warn(`version ${state.newestVersion} of the machine waits for ${names}`);
  }

  #step(): void {
    const { node, nodeId, transport, life } = this.#parts;
    if (life.signal.aborted || node.leader === null) return;
    if (node.leader === nodeId) this.#direct();
    else transport.sendPeer(node.leader, peerKind.report, packr.pack(this.#report));
  }

  /** Does the leader's part. */
  #direct(): void {
    const { node, nodeId, state, clock, life } = this.#parts;
    if (life.signal.aborted || node.leader !== nodeId) return;
    const log = (note: Note) => this.#writes.offer(encodeNote(note));
    if (this.#lead?.term !== node.term) {
      const comparer = new Comparer({
        name: `${this.#writes.session}/${node.term}`,
        clock,
        state,
        log,
      });
      this.#lead = { term: node.term, comparer, version: state.version };
    }
    const lead = this.#lead;
    const version = this.#commonVersion();
    // A member whose disk is replaced is removed for a moment, and may have the old program.
    const isDue = version > lead.version && !node.status.isMembershipPending;
    if (isDue && log({ type: 'upgrade', version })) lead.version = version;
    // A member is silent while it digests a state in memory.
    const costMs = this.#digests?.costMs ?? lead.comparer.costMs;
    const reports = [...this.#reports(silenceMs + 3 * costMs)];
    const comparable = reports.filter(([, report]) => report.digestFormat === digestFormat);
    lead.comparer.step(new Map(comparable), node.membership.members);
  }

  #reports(ageMsMax: number): Reports {
    const { nodeId, clock } = this.#parts;
    const reports = new Map([[nodeId, this.#report]]);
    for (const [id, { report, atMs }] of this.#heard) {
      if (clock.now() - atMs <= ageMsMax) reports.set(id, report);
    }
    return reports;
  }

  /** A silent member counts as the oldest, because it may come back with any program. */
  #commonVersion(): number {
    const { node, state } = this.#parts;
    const members = listMembers(node.membership);
    const reports = this.#reports(2 * tickMs);
    const versions = members.map(({ id }) => reports.get(id)?.version ?? 1);
    return Math.min(state.newestVersion, ...versions);
  }

  /** An outvoted leader would spread its state with its snapshots. Each tick tries another heir. */
  #handOver(): void {
    const { node, state } = this.#parts;
    const reports = this.#reports(silenceMs);
    const heirs = node.membership.members.filter(
      ({ id, role }) =>
        role === 'voter' && reports.has(id) && !state.verdict?.outvoted.includes(id),
    );
    const heir = heirs[this.#ticks % heirs.length];
    if (heir !== undefined) node.transferLeadership(heir.id).catch(() => undefined);
  }
}
