import type { EntryItems } from '../map/packed-part.ts';
import type { ElementSink } from '../string/element-sink.ts';

interface Entries {
  forEach(visit: (value: string, field: string) => void): void;
  forEachField(visit: (field: string) => void): void;
}

/** `HashValue.writeAll` for a hash that is not packed. */
export function writeStrings(hash: Entries, items: EntryItems, sink: ElementSink): void {
  if (items === 'fields') return hash.forEachField((field) => sink.text(field));
  hash.forEach((value, field) => {
    if (items === 'both') sink.text(field);
    sink.text(value);
  });
}

/** `HashValue.writeValue` for a hash that is not packed. */
export function writeString(value: string | undefined, sink: ElementSink): boolean {
  if (value !== undefined) sink.text(value);
  return value !== undefined;
}
