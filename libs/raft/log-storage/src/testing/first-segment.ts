import { crc32 } from 'node:zlib';
import { release } from '@kiwi/kernel';
import type { SnapshotMeta } from '@kiwi/raft-core';
import { FrameEncoder } from '../segments/frame-encoder.ts';
import type { LogChange } from '../segments/log-change.ts';
import { encodeSegmentHeader, nameOfSegment, segmentFormat } from '../segments/segment.ts';

/**
 * The only segment of a log that is compacted up to a snapshot, with any number and frame sequence.
 * It has room for about `freeBytes` of further frames.
 */
export function segmentAfter(
  snapshot: SnapshotMeta,
  { number, firstSequence, freeBytes }: Record<'number' | 'firstSequence' | 'freeBytes', number>,
): { name: string; bytes: Buffer } {
  const { index, term, membership } = snapshot;
  const salt = Buffer.from('salt');
  const beginning: LogChange = {
    type: 'segment',
    hardState: { term, votedFor: null, commitIndex: index },
    compacted: { index, term },
    lastIndex: index,
    memberships: [membership],
  };
  const encoder = new FrameEncoder(1024);
  encoder.begin(crc32(salt), firstSequence, [beginning], 0);
  const header = encodeSegmentHeader({
    format: segmentFormat,
    release,
    number,
    firstSequence,
    salt,
  });
  const bytes = Buffer.concat([header, encoder.finish([]), Buffer.alloc(freeBytes)]);
  return { name: nameOfSegment(number), bytes };
}
