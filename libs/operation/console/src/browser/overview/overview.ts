import type { ConsoleSession, ConsoleUpdate } from '../console-data.ts';
import { ClusterHistory, sum } from '../live/cluster-history.ts';
import { tell } from '../live/event-text.ts';
import { verdictOf } from '../live/verdict.ts';
import type { Verdict } from '../live/verdict.ts';
import { bytes, count, time, unknown } from '../view/format.ts';
import { latestOf } from './chart-paths.ts';
import { FeedTable } from './feed-table.ts';
import { MemberTable } from './member-table.ts';
import { hitNote, limitNote, OverviewPanels } from './overview-panels.ts';
import { StorageTable } from './storage-table.ts';

/** A cluster without shards at a glance. */
export class Overview {
  readonly root: HTMLElement;
  /** Whether the page links to other consoles. */
  hasOthers = false;
  readonly #history = new ClusterHistory();
  readonly #members = new MemberTable();
  readonly #storage = new StorageTable();
  readonly #feeds = new FeedTable();
  readonly #panels: OverviewPanels;

  constructor(session: ConsoleSession) {
    this.#panels = new OverviewPanels(session, [this.#members, this.#storage, this.#feeds]);
    this.root = this.#panels.root;
  }

  show(update: ConsoleUpdate): Verdict {
    const history = this.#history;
    const { members, atMs } = update;
    history.add(update);
    this.hasOthers = members.some(({ isSelf }) => !isSelf);
    const changes = history.events.filter(
      ({ name, fields }) => name === 'leader_changed' && fields['leader'] !== null,
    );
    const marksMs = changes.map((change) => change.atMs);
    this.#panels.showLoad(history, marksMs, traffic(history));
    this.#showData(update);
    this.#members.show(update, history);
    this.#storage.show(members.map(({ id, state }) => [`Node ${id}`, state]));
    this.#feeds.show([members.find(({ isLeader }) => isLeader)?.state]);
    this.#panels.findings.show(update);
    this.#panels.events.show(tell(history.events), atMs);
    const slowCallId = members.find(({ isSelf }) => isSelf)?.state?.slowCallId;
    if (slowCallId !== undefined) {
      void this.#panels.slow?.show(String(slowCallId), atMs, 'on this node');
    }
    const verdict = verdictOf(update);
    return { ...verdict, detail: this.#leaderOf(update) + verdict.detail };
  }

  #leaderOf({ leaderId, mode, term, atMs }: ConsoleUpdate): string {
    if (leaderId === null || mode === 'standalone') return '';
    const elected = this.#history.events.findLast(
      ({ name, fields }) => name === 'leader_changed' && fields['leader'] === String(leaderId),
    );
    const since = elected === undefined ? '' : ` since ${time(elected.atMs, atMs)}`;
    return `Leader: node ${leaderId}${since}, term ${term}. `;
  }

  /** Every node has all the data, so the one of this page speaks for the others. */
  #showData({ members }: ConsoleUpdate): void {
    const history = this.#history;
    const self = members.find(({ isSelf }) => isSelf);
    const id = String(self?.id ?? '');
    const memory = history.series(id, (point) => point.memoryBytes);
    const keys = history.series(id, (point) => point.keys);
    const state = self?.state ?? null;
    if (state === null) return;
    this.#panels.memory.show({
      value: bytes(state.memoryBytes),
      note: limitNote(state.memoryBytes, state.memoryBytesMax),
      series: [memory],
      startMs: history.startMs,
    });
    const latest = keys.at(-1) ?? null;
    this.#panels.keys.show({
      value: latest === null ? unknown : count(latest),
      note: hitNote(state),
      series: [keys],
      startMs: history.startMs,
    });
    if (latest !== null) this.#panels.biggest?.show(latest);
  }
}

/** What the clients of all nodes send and receive. */
function traffic(history: ClusterHistory): string {
  const received = latestOf(history.combined((point) => point.bytesIn, sum)) ?? 0;
  const sent = latestOf(history.combined((point) => point.bytesOut, sum)) ?? 0;
  return `${bytes(received)}/s in, ${bytes(sent)}/s out`;
}
