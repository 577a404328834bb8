import { InvariantViolation } from '../../errors.ts';
import type { Directories, DirectoryRecord, Member, Membership } from '../types.ts';

/**
 * Version of the encoding. A node that finds a later one stops, because it cannot know the voters.
 */
const version = 1;
/** The version with directories. A membership without them keeps the first. */
const versionWithDirectories = 2;
/**
 * A leadership is stored as the record of this member, which cannot exist. Release 1.3 reads such
 * records, and drops them when it leads.
 */
const nobody = '';

type Encoded = readonly [
  version: number,
  members: readonly (readonly [id: string, address: string, role: EncodedRole])[],
  outgoing: readonly string[],
  leaving: readonly (readonly [id: string, address: string])[],
  removed: readonly string[],
  directories?: EncodedDirectories,
];

type EncodedDirectories = readonly [
  origin: number,
  hasInitialAddresses: number,
  records: readonly EncodedRecord[],
];

type EncodedRecord = readonly [
  member: string,
  directory: number,
  heldIndex: number,
  heldTerm: number,
  isReplacement: number,
];

/** `p`: a learner that will be promoted once it has caught up. */
type EncodedRole = 'v' | 'l' | 'p';

/**
 * The data of an entry of kind `membership`: JSON arrays, with the same bytes for equal
 * memberships.
 */
export function encodeMembership(membership: Membership): Uint8Array {
  const { members, outgoing, leaving = [], removed = [], directories } = membership;
  const lists = [
    members.map((member) => [member.id, member.address, encodeRole(member)]),
    outgoing,
    leaving.map(({ id, address }) => [id, address]),
    removed,
  ];
  const encoded =
    directories === undefined
      ? [version, ...lists]
      : [versionWithDirectories, ...lists, encodeDirectories(directories)];
  return new TextEncoder().encode(JSON.stringify(encoded));
}

/** @throws InvariantViolation when the data is damaged or of a later version */
export function decodeMembership(data: Uint8Array): Membership {
  let value: unknown;
  try {
    value = JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(data));
  } catch {
    throw new InvariantViolation('a membership entry is not JSON');
  }
  if (!isEncoded(value)) throw new InvariantViolation('a membership entry of unknown form');
  const [, members, outgoing, leaving, removed, directories] = value;
  return {
    members: members.map(([id, address, role]) => decodeMember(id, address, role)),
    outgoing,
    leaving: leaving.map(([id, address]) => ({ id, address })),
    removed,
    ...(directories !== undefined && { directories: decodeDirectories(directories) }),
  };
}

function encodeDirectories(directories: Directories): EncodedDirectories {
  const records = directories.records.map((one): EncodedRecord => {
    return [one.member, one.directory, one.heldIndex, one.heldTerm, one.isReplacement ? 1 : 0];
  });
  for (const { term, index, id } of directories.leaderships ?? [])
    records.push([nobody, id, index, term, 0]);
  return [directories.origin, directories.hasInitialAddresses ? 1 : 0, records];
}

function decodeDirectories([origin, initial, encoded]: EncodedDirectories): Directories {
  const records = encoded.filter(([member]) => member !== nobody).map(decodeRecord);
  const directories = { origin, hasInitialAddresses: initial > 0, records };
  const leaderships = encoded
    .filter(([member]) => member === nobody)
    .map(([, id, index, term]) => ({ term, index, id }));
  return leaderships.length === 0 ? directories : { ...directories, leaderships };
}

function decodeRecord(encoded: EncodedRecord): DirectoryRecord {
  const [member, directory, heldIndex, heldTerm, replaces] = encoded;
  return { member, directory, heldIndex, heldTerm, ...(replaces > 0 && { isReplacement: true }) };
}

function encodeRole({ role, promote }: Member): EncodedRole {
  if (role === 'voter') return 'v';
  return promote === true ? 'p' : 'l';
}

function decodeMember(id: string, address: string, role: EncodedRole): Member {
  if (role === 'v') return { id, address, role: 'voter' };
  return role === 'p'
    ? { id, address, role: 'learner', promote: true }
    : { id, address, role: 'learner' };
}

function isEncoded(value: unknown): value is Encoded {
  if (!Array.isArray(value)) return false;
  const [form, members, outgoing, leaving, removed, directories] = value as readonly unknown[];
  return (
    (form === versionWithDirectories
      ? value.length === 6 && areEncodedDirectories(directories)
      : value.length === 5 && form === version) &&
    isListOf(members, isEncodedMember) &&
    isListOf(outgoing, isString) &&
    isListOf(leaving, (item) => isListOf(item, isString) && item.length === 2) &&
    isListOf(removed, isString)
  );
}

function isEncodedMember(value: unknown): boolean {
  return isListOf(value, isString) && value.length === 3 && 'vlp'.includes(value[2] as string);
}

function areEncodedDirectories(value: unknown): boolean {
  const areCounts = (list: unknown[], length: number) =>
    list.length === length && list.every((one) => Number.isSafeInteger(one) && Number(one) >= 0);
  const isRecord = (one: unknown) =>
    Array.isArray(one) && isString(one[0]) && areCounts(one.slice(1), 4);
  if (!Array.isArray(value) || value.length !== 3) return false;
  return areCounts(value.slice(0, 2), 2) && isListOf(value[2], isRecord);
}

function isListOf(value: unknown, isItem: (item: unknown) => boolean): value is readonly unknown[] {
  return Array.isArray(value) && value.every(isItem);
}

function isString(value: unknown): value is string {
  return typeof value === 'string';
}
