import type { NodeState, StorageState } from '../console-data.ts';
import { bytes, percent, shortCount, unknown } from '../view/format.ts';
import { TextTable } from './text-table.ts';

const titles = ['Member', 'Budget', 'Data', 'On disk', 'Hit rate', 'Disk reads', 'To merge'];

/** The members that keep their data on disk. */
export class StorageTable extends TextTable {
  constructor() {
    super('Data on disk', titles);
  }

  show(members: readonly (readonly [name: string, state: NodeState | null])[]): void {
    this.showRows(
      members.flatMap(([name, state]) =>
        state?.storage?.isOnDisk === true ? [[name, ...textsOf(state.storage)]] : [],
      ),
    );
  }
}

function textsOf(storage: StorageState): string[] {
  const { budgetBytes, dataBytes, storedBytes, hits, misses, reads, mergeBacklogBytes } = storage;
  return [
    ...[budgetBytes, dataBytes, storedBytes].map(bytes),
    hits + misses === 0 ? unknown : percent(hits / (hits + misses)),
    shortCount(reads),
    bytes(mergeBacklogBytes),
  ];
}
