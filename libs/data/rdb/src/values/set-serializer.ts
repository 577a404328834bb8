import { SetValue } from '@kiwi/datatypes';
import type { ReadonlySetValue } from '@kiwi/datatypes';
import { readListpack } from '../packed/listpack.ts';
import { MalformedPayload, RdbReader } from '../primitives/rdb-reader.ts';
import { RdbWriter } from '../primitives/rdb-writer.ts';
import { intsetEntriesMax, rdbTypes } from './rdb-types.ts';

/**
 * The members of Redis's intset: sorted integers of 2, 4 or 8 bytes. Throws `MalformedPayload`
 * unless all bytes are valid.
 */
function readIntset(bytes: string, source?: RdbReader): string[] {
  const reader = new RdbReader(Buffer.from(bytes, 'latin1'));
  const width = reader.uint32();
  const count = reader.uint32();
  if (![2, 4, 8].includes(width) || count * width !== reader.remaining || count === 0) {
    throw new MalformedPayload('not an intset');
  }
  const members: string[] = [];
  let last: number | bigint | null = null;
  for (let i = 0; i < count; i++) {
    const value: number | bigint = width === 8 ? reader.int64() : reader.signed(width);
    if (last !== null && value <= last) throw new MalformedPayload('an intset out of order');
    members.push(String(value));
    source?.unpacked(members);
    last = value;
  }
  return members;
}

/** Writes distinct 64-bit integers given in any order. All are as wide as the widest one needs. */
function writeIntset(members: readonly string[]): string {
  const values = members.map(BigInt).sort((a, b) => (a < b ? -1 : 1));
  const fits = (bits: number) => values.every((value) => BigInt.asIntN(bits, value) === value);
  const width = fits(16) ? 2 : fits(32) ? 4 : 8;
  const writer = new RdbWriter();
  writer.uint32(width);
  writer.uint32(values.length);
  for (const value of values) {
    if (width === 2) writer.uint16(Number(BigInt.asUintN(16, value)));
    else if (width === 4) writer.uint32(Number(BigInt.asUintN(32, value)));
    else writer.uint64(value);
  }
  return writer.take().toString('latin1');
}

/**
 * Writes the type and the set. Never uses a listpack, which Redis supports for sets only since 7.2.
 */
export function writeSet(writer: RdbWriter, set: ReadonlySetValue): void {
  if (set.peaks.isIntegers && set.peaks.integerEntries <= intsetEntriesMax) {
    writer.type(rdbTypes.setIntset);
    writer.string(writeIntset([...set.members()]));
    return;
  }
  writer.type(rdbTypes.set);
  writer.size(set.size);
  set.forEach((member) => writer.string(member));
}

export function readSet(reader: RdbReader): SetValue {
  const set = new SetValue();
  const count = reader.count();
  for (let i = 0; i < count; i++) addMember(set, reader.string());
  return set;
}

export function readSetIntset(reader: RdbReader): SetValue {
  return setOf(readIntset(reader.string(), reader));
}

export function readSetListpack(reader: RdbReader): SetValue {
  return setOf(readListpack(reader.string(), reader));
}

function setOf(members: readonly string[]): SetValue {
  if (members.length === 0) throw new MalformedPayload('an empty set');
  const set = new SetValue();
  for (const member of members) addMember(set, member);
  return set;
}

function addMember(set: SetValue, member: string): void {
  if (!set.add(member)) throw new MalformedPayload('a member comes twice');
}
