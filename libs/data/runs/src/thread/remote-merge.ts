import { pageFrom, positionRow, runRow } from '../format/catalog.ts';
import type { Page } from '../format/page.ts';
import { bytesOf } from '../format/stack.ts';
import { Summary } from '../format/summary.ts';
import type { RunLimits } from '../limits.ts';
import type { PageLocation } from '../ports.ts';
import type { Latin1Buffer } from '../records/bytes.ts';
import type { CutWriterOptions, MeasuredMerge } from '../writing/cut-writer.ts';
import { ChangeWriter } from './change-stream.ts';
import type { CompactionData, FromThread, Inbox, MergeOrder, ToThread } from './messages.ts';

/** The way to a running thread. */
export interface ThreadLink {
  readonly thread: { postMessage(message: ToThread): void };
  readonly data: CompactionData;
  /** Null means that the thread has ended. */
  readonly inbox: Inbox<FromThread | null>;
}

/** The changes travel in portions of this size. */
export function portionBytes({ pageBytes }: RunLimits): number {
  return Math.ceil(pageBytes / 2);
}

/**
 * Returns null for a merge that gains nothing from the thread. A small one takes less time than its
 * messages. A huge record is only copied, and would be in memory once more.
 */
export function orderOf(merge: MeasuredMerge, host: CutWriterOptions): MergeOrder | null {
  const { runs, from, discarded, older, largestChangeBytes } = merge;
  const portion = portionBytes(host.limits);
  if (bytesOf(runs) < portion || largestChangeBytes > portion) return null;
  const locations = new Map<string, PageLocation>();
  for (const page of runs.flatMap(({ pages }) => pages)) {
    const location = page.bytes > page.pieceBytes ? null : host.locate(page);
    if (location === null) return null;
    locations.set(page.nameAt(0), location);
  }
  return {
    kind: 'merge',
    runs: runs.map(runRow),
    locations,
    from: positionRow(from),
    discarded: discarded.ranges,
    older,
    nextPage: host.numbers.nextPage,
  };
}

/**
 * Sends the changes to the thread, and stores the pages that it returns. If the thread ends, it
 * drops those pages again and returns null.
 */
export async function mergeRemotely(
  { thread, data, inbox }: ThreadLink,
  order: MergeOrder,
  merge: MeasuredMerge,
  host: CutWriterOptions,
): Promise<Page[] | null> {
  const changes = new ChangeWriter(merge.changes(), data.changes);
  const summaries: Summary[] = [];
  const names: string[] = [];
  thread.postMessage(order);
  thread.postMessage(await changes.fill(host));
  for (;;) {
    const message = await inbox.take();
    host.check();
    switch (message?.kind) {
      case 'changesTaken':
        thread.postMessage(await changes.fill(host));
        break;
      case 'page':
        names.push(message.name);
        host.numbers.nextPage++;
        await host.sink.put(message.name, Buffer.from(data.page, 0, message.length));
        thread.postMessage({ kind: 'pageTaken' });
        break;
      case 'summary': {
        const { buffer, byteOffset, length } = message.bytes;
        const bytes = Buffer.from(buffer, byteOffset, length) as Latin1Buffer;
        summaries.push(new Summary(pageFrom(message.page), bytes));
        break;
      }
      case 'merged':
        host.counters.mergeBytesRead += message.bytesRead;
        for (const summary of summaries) host.onPage(summary);
        return summaries.map(({ page }) => page);
      default:
        for (const name of names) host.sink.drop(name);
        return null;
    }
  }
}
