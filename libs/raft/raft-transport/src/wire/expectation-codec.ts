import type { Expectation } from '@kiwi/raft-core';
import { varintBytes } from './protobuf.ts';
import type { ProtoReader, ProtoWriter } from './protobuf.ts';

const tags = { origin: 0x08, directory: 0x10, heldIndex: 0x18, heldTerm: 0x20 };

/** The size without the two bytes of its own tag and length. */
export function expectationBytes({ origin, directory, heldIndex, heldTerm }: Expectation): number {
  const ids = varintBytes(origin) + varintBytes(directory);
  return 4 + ids + varintBytes(heldIndex) + varintBytes(heldTerm);
}

export function writeExpectation(writer: ProtoWriter, tag: number, expects: Expectation): void {
  writer.number(tag, expectationBytes(expects));
  writer.number(tags.origin, expects.origin);
  writer.number(tags.directory, expects.directory);
  writer.number(tags.heldIndex, expects.heldIndex);
  writer.number(tags.heldTerm, expects.heldTerm);
}

/** Reads an `Expectation` after its tag. */
export function readExpectation(reader: ProtoReader): Expectation {
  const expects = { origin: 0, directory: 0, heldIndex: 0, heldTerm: 0 };
  for (const end = reader.end(); reader.position < end;) {
    const tag = reader.varint();
    if (tag === tags.origin) expects.origin = reader.varint();
    else if (tag === tags.directory) expects.directory = reader.varint();
    else if (tag === tags.heldIndex) expects.heldIndex = reader.varint();
    else if (tag === tags.heldTerm) expects.heldTerm = reader.varint();
    else reader.skip(tag);
  }
  return expects;
}
