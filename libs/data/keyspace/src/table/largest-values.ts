import { unshared } from '@kiwi/datatypes';
import { inlineKeyMax } from '../entries/entry.ts';

/** A smaller value does not set its slot apart. */
const notedBytesMin = 64 * 1024;

/**
 * For each slot, the key whose value was the largest when it changed or was loaded. So an estimate
 * finds a huge value among millions of keys without a walk through them. The key may be gone.
 */
export class LargestValues {
  readonly bySlot = new Map<number, { readonly key: string; bytes: number }>();

  note(slotIndex: number, key: string, bytes: number): void {
    if (bytes < notedBytesMin || key.length > inlineKeyMax) return;
    const known = this.bySlot.get(slotIndex);
    if (known?.key === key) known.bytes = bytes;
    else if (bytes > (known?.bytes ?? 0)) this.bySlot.set(slotIndex, { key: unshared(key), bytes });
  }
}
