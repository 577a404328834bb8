import type { Part } from '@kiwi/datatypes';
import type { Section, StoredRecord } from '@kiwi/runs';
import type { HeapValue } from '../../arena/heap-values.ts';
import { MalformedPage, PageReader } from '../../pages/page-reader.ts';
import { pageHeaderBytes, PageWriter } from '../../pages/page-writer.ts';
import { finish } from '../../pages/steps.ts';
import { buildCollection, codecOf, codecWithTag } from '../../types/value-types.ts';
import type { Collection } from '../../value.ts';
import type { LargeReference } from '../format/key-record.ts';
import { partKey, partPlace } from '../format/sections.ts';

/** A string is stored in parts of this size. */
const stringPartBytes = 256 * 1024;

export type PartSink = Pick<Section, 'put'>;

/** The tag of a large value in its reference. */
export function tagOf(value: HeapValue): number {
  return typeof value === 'string' ? 0 : codecOf(value).tag;
}

export function partCountOf(value: HeapValue): number {
  return typeof value === 'string' ? Math.ceil(value.length / stringPartBytes) : value.partCount;
}

/** Writes the parts of large values as records, with the codecs of checkpoints. */
export class PartWriter {
  readonly #writer = new PageWriter();

  /** Writes all parts of a value. */
  writeValue(sink: PartSink, id: number, value: HeapValue): void {
    if (typeof value === 'object') {
      for (const [number, part] of value.parts().entries()) {
        this.writePart(sink, id, number, value, value.contentOf(part));
      }
      return;
    }
    for (let number = 0; number < partCountOf(value); number++) {
      const text = value.slice(number * stringPartBytes, (number + 1) * stringPartBytes);
      const { bytes, from } = sink.put(partPlace(id, number), partKey(id, number), text.length);
      bytes.latin1Write(text, from);
    }
  }

  writePart(
    sink: PartSink,
    id: number,
    number: number,
    collection: Collection,
    content: readonly unknown[],
  ): void {
    const chunks = this.encode(collection, content);
    const length = chunks.reduce((sum, chunk) => sum + chunk.length, 0);
    const { bytes, from } = sink.put(partPlace(id, number), partKey(id, number), length);
    let at = from;
    for (const chunk of chunks) {
      bytes.set(chunk, at);
      at += chunk.length;
    }
  }

  /** The bytes of a part in pieces. They are valid until the next call. */
  encode(collection: Collection, content: readonly unknown[]): Uint8Array[] {
    const steps = codecOf(collection).writePart(this.#writer, content);
    const chunks: Uint8Array[] = [];
    while (steps.next().done !== true) chunks.push(Buffer.from(this.#take()));
    chunks.push(this.#take());
    return chunks;
  }

  /** Writes a record of a few thousand varints. */
  writeIntegers(sink: PartSink, place: number, key: string, integers: readonly number[]): void {
    for (const integer of integers) this.#writer.integer(integer);
    const content = this.#take();
    const { bytes, from } = sink.put(place, key, content.length);
    bytes.set(content, from);
  }

  #take(): Uint8Array {
    return this.#writer.take(true).subarray(pageHeaderBytes);
  }
}

/**
 * Reads a whole large value.
 *
 * @throws MalformedPage, or what the section throws
 */
export function readLargeValue(section: Section, reference: LargeReference): HeapValue {
  if (reference.tag === 0) {
    const pieces: string[] = [];
    forEachPart(section, reference, ({ bytes, from, to }) =>
      pieces.push(bytes.latin1Slice(from, to)),
    );
    return pieces.join('');
  }
  const codec = codecWithTag(reference.tag);
  const parts: Part[] = [];
  forEachPart(section, reference, ({ bytes, from, to }) => {
    parts.push(finish(codec.readPart(new PageReader(bytes.subarray(from, to)), parts.length)));
  });
  return finish(buildCollection(codec, parts));
}

/** Parts follow each other in the section, so one scan usually finds all of them. */
function forEachPart(
  section: Section,
  { id, parts }: LargeReference,
  visit: (record: StoredRecord) => void,
): void {
  for (let number = 0; number < parts;) {
    const first = number;
    section.scan(partPlace(id, number), partKey(id, number), (record) => {
      if (record.place !== partPlace(id, number) || record.key !== partKey(id, number))
        return false;
      visit(record);
      return ++number < parts;
    });
    if (number === first) throw new MalformedPage(`part ${number} of value ${id} is missing`);
  }
}
