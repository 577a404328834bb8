import { BloomFilter, decodeBloomHeader } from '@kiwi/datatypes';
import type { BloomPartContent, Part } from '@kiwi/datatypes';
import { MalformedPage } from '../pages/page-reader.ts';
import { piecesPerStep } from '../pages/steps.ts';
import type { CollectionCodec } from './collection-codec.ts';

/** A part that was read, until the filter is built. */
interface ReadBloomPart extends Part {
  readonly content: BloomPartContent;
}

/** Layout: the offset of a chunk and its bytes. In part 0, the filter's header follows. */
export const bloomCodec: CollectionCodec = {
  type: 'MBbloom--',
  tag: 15,

  *writePart(writer, content) {
    const [offset, text, header] = content as BloomPartContent;
    writer.integer(offset);
    writer.string(text);
    if (header !== undefined) yield* writer.longString(header);
  },

  // oxlint-disable-next-line require-yield -- a part never fills a page
  *readPart(reader, index) {
    const content = [
      reader.integer(),
      reader.string(),
      index === 0 ? reader.string() : '',
    ] as const;
    const part: ReadBloomPart = { index, epoch: 0, captured: null, content };
    return part;
  },

  *build(parts) {
    const read = parts as readonly ReadBloomPart[];
    const filter = new BloomFilter(decodeBloomHeader(read[0]?.content[2] ?? ''));
    for (const [i, { content }] of read.entries()) {
      if ((i + 1) % piecesPerStep === 0) yield;
      filter.write(content[0], content[1]);
      if (filter.partCount !== i + 1) throw new MalformedPage('parts of a Bloom filter overlap');
    }
    return filter;
  },
};
