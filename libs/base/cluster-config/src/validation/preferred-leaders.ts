import { nodeIdMax } from '../member-address.ts';
import type { MergedSettings } from './merged-settings.ts';

const path = 'cluster.preferred_leaders';

/** An id need not be among the first members, because nodes may join later. */
export function checkPreferredLeaders(merged: MergedSettings): void {
  for (const text of merged.list(path)) {
    if (/^[1-9]\d*$/.test(text) && Number(text) <= nodeIdMax) continue;
    merged.refuse(path, `ids of nodes, from 1 to ${nodeIdMax}`, JSON.stringify(text));
  }
}
