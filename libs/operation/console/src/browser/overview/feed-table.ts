import type { FeedState, NodeState } from '../console-data.ts';
import { bytes, count, unknown } from '../view/format.ts';
import { TextTable } from './text-table.ts';

/** The change feeds, each with all its parts. */
export class FeedTable extends TextTable {
  constructor() {
    super('Feeds', ['Feed', 'Records', 'Size', 'Lag of groups']);
  }

  /** @param leaders the state of each shard's leader, if it tells one */
  show(leaders: readonly (NodeState | null | undefined)[]): void {
    const bound = leaders.every(Boolean) ? '' : '≥ ';
    const feeds = byName(leaders.flatMap((state) => state?.feeds ?? []));
    this.showRows(
      feeds.map(([name, parts]) => [
        name,
        bound + count(total(parts.map((part) => part.records))),
        bound + bytes(total(parts.map((part) => part.bytes))),
        groupsText(parts, bound),
      ]),
    );
  }
}

function groupsText(feed: readonly FeedState[], bound: string): string {
  const texts = byName(feed.flatMap(({ groups }) => groups)).map(([name, parts]) => {
    const note = parts.some(({ isTrimmed }) => isTrimmed) ? ' (trimmed)' : '';
    return `${name}: ${bound}${count(total(parts.map(({ lag }) => lag)))}${note}`;
  });
  return texts.join(', ') || unknown;
}

function byName<Item extends { readonly name: string }>(items: readonly Item[]) {
  const names = [...new Set(items.map(({ name }) => name))].sort();
  return names.map((name) => [name, items.filter((item) => item.name === name)] as const);
}

const total = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);
