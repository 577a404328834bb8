import type { MergedSettings } from './merged-settings.ts';

/** An id with a typing error would skip nothing, and the node would hang again. */
export function checkSkipCommands(merged: MergedSettings): void {
  const path = 'cluster.skip_commands';
  if (!merged.sound(path)) return;
  if (merged.list(path).every((id) => /^[1-9]\d{0,15}-[1-9]\d{0,15}-[\da-f]{8}$/.test(id))) return;
  merged.refuse(path, 'ids of commands as the nodes report them, such as 1234-7-9f3a01bc');
}
