import type { Expectation, History, Leadership } from '@kiwi/raft-core';
import { varintBytes } from './protobuf.ts';
import type { ProtoReader, ProtoWriter } from './protobuf.ts';

const tags = { origin: 0x08, directory: 0x10, heldIndex: 0x18, heldTerm: 0x20, history: 0x2a };
const historyTags = { commitIndex: 0x08, commitTerm: 0x10, leadership: 0x1a, leadershipId: 0x20 };
const leadershipTags = { term: 0x08, index: 0x10, id: 0x18 };

/** The size without the two bytes of its own tag and length. */
export function expectationBytes({ origin, directory, heldIndex, heldTerm }: Expectation): number {
  const ids = varintBytes(origin) + varintBytes(directory);
  return 4 + ids + varintBytes(heldIndex) + varintBytes(heldTerm);
}

export function historyBytes(history: History): number {
  const { commitIndex, commitTerm, leaderships, leadershipId } = history;
  let bytes = 6 + varintBytes(commitIndex) + varintBytes(commitTerm) + varintBytes(leadershipId);
  for (const { term, index, id } of leaderships)
    bytes += 5 + varintBytes(term) + varintBytes(index) + varintBytes(id);
  return bytes;
}

/** It leaves out the history, so write a frame that has one with proto-loader. */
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
  let history: History | undefined;
  for (const end = reader.end(); reader.position < end;) {
    const tag = reader.varint();
    if (tag === tags.origin) expects.origin = reader.varint();
    else if (tag === tags.directory) expects.directory = reader.varint();
    else if (tag === tags.heldIndex) expects.heldIndex = reader.varint();
    else if (tag === tags.heldTerm) expects.heldTerm = reader.varint();
    else if (tag === tags.history) history = readHistory(reader);
    else reader.skip(tag);
  }
  return history === undefined ? expects : { history, ...expects };
}

function readHistory(reader: ProtoReader): History {
  const leaderships: Leadership[] = [];
  const history = { commitIndex: 0, commitTerm: 0, leaderships, leadershipId: 0 };
  for (const end = reader.end(); reader.position < end;) {
    const tag = reader.varint();
    if (tag === historyTags.commitIndex) history.commitIndex = reader.varint();
    else if (tag === historyTags.commitTerm) history.commitTerm = reader.varint();
    else if (tag === historyTags.leadership) leaderships.push(readLeadership(reader));
    else if (tag === historyTags.leadershipId) history.leadershipId = reader.varint();
    else reader.skip(tag);
  }
  return history;
}

function readLeadership(reader: ProtoReader): Leadership {
  const leadership = { term: 0, index: 0, id: 0 };
  for (const end = reader.end(); reader.position < end;) {
    const tag = reader.varint();
    if (tag === leadershipTags.term) leadership.term = reader.varint();
    else if (tag === leadershipTags.index) leadership.index = reader.varint();
    else if (tag === leadershipTags.id) leadership.id = reader.varint();
    else reader.skip(tag);
  }
  return leadership;
}
