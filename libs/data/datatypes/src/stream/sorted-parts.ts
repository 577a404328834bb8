import { leavesPerStep } from '../part/leaf.ts';
import { ConsumerLeaf } from './consumer.ts';
import { GroupPart } from './group-part.ts';
import { PendingLeaf } from './pending-leaf.ts';
import { ProducersPart } from './producers/producers-part.ts';
import { RecordLeaf } from './producers/record-leaf.ts';
import { StreamNode } from './stream-node.ts';
import type { StreamPart } from './stream-part.ts';

/** The parts of a stream grouped by kind, each in the order of the numbers. */
interface SortedParts {
  readonly nodes: StreamNode[];
  readonly groups: GroupPart[];
  readonly producers: ProducersPart[];
  readonly records: RecordLeaf[];
  /** The keys of these maps are the numbers of the groups. */
  readonly consumers: Map<number, ConsumerLeaf[]>;
  readonly pending: Map<number, PendingLeaf[]>;
}

export function* sortedParts(
  parts: readonly StreamPart[],
): Generator<undefined, SortedParts, undefined> {
  const sorted: SortedParts = {
    nodes: [],
    groups: [],
    producers: [],
    records: [],
    consumers: new Map(),
    pending: new Map(),
  };
  for (const [i, part] of parts.entries()) {
    if (i % leavesPerStep === leavesPerStep - 1) yield;
    if (part instanceof StreamNode) sorted.nodes.push(part);
    else if (part instanceof GroupPart) sorted.groups.push(part);
    else if (part instanceof ConsumerLeaf) addTo(sorted.consumers, part);
    else if (part instanceof PendingLeaf) addTo(sorted.pending, part);
    else if (part instanceof ProducersPart) sorted.producers.push(part);
    else if (part instanceof RecordLeaf) sorted.records.push(part);
  }
  return sorted;
}

function addTo<L extends ConsumerLeaf | PendingLeaf>(groups: Map<number, L[]>, leaf: L): void {
  groups.getOrInsert(leaf.group, []).push(leaf);
}
