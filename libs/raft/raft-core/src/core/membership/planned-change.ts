import { Quorum } from '../quorum.ts';
import type { Directories, Member, Membership, MembershipChange, NodeId } from '../types.ts';

/** Number of former members whose ids are remembered. */
const removedMax = 4096;

/** Either the result of a change or the reason for its rejection. */
export type PlannedChange =
  | { readonly refused: null; readonly next: Membership }
  | { readonly refused: string };

/**
 * Validates a change and determines the membership that starts it: a joint one when the voters
 * change, otherwise the new one, because a change of learners keeps every majority. A change that
 * cannot be executed must never reach the log, because it would stop every node at every restart
 * (etcd#10884, dragonboat#75).
 */
export function planChange(current: Membership, change: MembershipChange): PlannedChange {
  const refused = reasonAgainst(current, change);
  if (refused !== null) return { refused };
  const { addVoters = [], addLearners = [], promote = [], demote = [] } = change;
  const { rebuild = [], remove = [], readdress = [] } = change;
  const members: Member[] = [];
  for (const known of current.members) {
    const { id } = known;
    const address = readdress.find((moved) => moved.id === id)?.address ?? known.address;
    const member = { ...known, address };
    if (remove.includes(id)) continue;
    if (promote.includes(id)) members.push({ id, address, role: 'voter' });
    else if (demote.includes(id)) members.push({ id, address, role: 'learner' });
    else if (rebuild.includes(id) && known.role === 'voter')
      members.push({ id, address, role: 'learner', promote: true });
    else members.push(member);
  }
  for (const { id, address } of addVoters) members.push({ id, address, role: 'voter' });
  for (const { id, address, promoteWhenCaughtUp } of addLearners) {
    members.push({
      id,
      address,
      role: 'learner',
      ...(promoteWhenCaughtUp === true ? { promote: true } : {}),
    });
  }
  const before = votersOf(current.members);
  if (votersOf(members).length === 0) return { refused: 'it would leave no voter' };
  const removed = [...(current.removed ?? []), ...remove].slice(-removedMax);
  const directories = current.directories && changedDirectories(current.directories, change);
  const joint = { members, outgoing: before, removed, ...(directories && { directories }) };
  const isRecorded = (id: NodeId) => directories?.records.some((one) => one.member === id) ?? true;
  if (!new Quorum(leaveJoint(joint)).reached(isRecorded)) {
    return { refused: 'too few voters would be known by their directories; add learners first' };
  }
  if (sameIds(before, votersOf(members))) return { refused: null, next: leaveJoint(joint) };
  const leaving = current.members
    .filter(({ id, role }) => role === 'voter' && remove.includes(id))
    .map(({ id, address }) => ({ id, address }));
  return { refused: null, next: { ...joint, leaving } };
}

/** The second half of a joint change: the incoming configuration alone. */
export function leaveJoint({ members, removed = [], directories }: Membership): Membership {
  const next = { members, outgoing: [], leaving: [], removed };
  if (directories === undefined) return next;
  const records = directories.records.filter(({ member }) => roleOf(next, member) !== null);
  return { ...next, directories: { ...directories, records } };
}

/** Whether a member is a learner that no leader promotes by itself, as at a standby site. */
export function staysLearner({ role, promote }: Pick<Member, 'role' | 'promote'>): boolean {
  return role === 'learner' && promote !== true;
}

function changedDirectories(directories: Directories, change: MembershipChange): Directories {
  const { addVoters = [], addLearners = [], promote = [], readdress = [] } = change;
  const added = [...addVoters, ...addLearners];
  const kept = directories.records.map((record) => {
    const { member, directory, heldIndex, heldTerm } = record;
    return promote.includes(member) ? { member, directory, heldIndex, heldTerm } : record;
  });
  const named = added.flatMap(({ id: member, directoryId: directory }) =>
    directory === undefined ? [] : [{ member, directory, heldIndex: 0, heldTerm: 0 }],
  );
  const namesAddresses = added.length + readdress.length > 0;
  return {
    ...directories,
    hasInitialAddresses: directories.hasInitialAddresses && !namesAddresses,
    records: [...kept, ...named],
  };
}

function reasonAgainst(current: Membership, change: MembershipChange): string | null {
  const { addVoters = [], addLearners = [], promote = [], demote = [] } = change;
  const { rebuild = [], remove = [], readdress = [] } = change;
  const added = [...addVoters, ...addLearners];
  const known = [...promote, ...demote, ...rebuild, ...remove, ...readdress.map(({ id }) => id)];
  const named = [...added.map(({ id }) => id), ...known];
  if (named.length === 0) return 'it changes nothing';
  const repeated = named.find((id, i) => named.indexOf(id) !== i);
  if (repeated !== undefined) return `it names ${repeated} twice`;
  // A member that moves frees its address, so that two can swap theirs.
  const addresses = current.members
    .filter(({ id, address }) => !readdress.some((to) => to.id === id && to.address !== address))
    .map(({ address }) => address);
  for (const { id, address } of added) {
    if (id === '') return 'a new member needs an id';
    if (address === '') return `the new member ${id} needs an address`;
    if (roleOf(current, id) !== null) return `${id} is a member already`;
    if (current.removed?.includes(id) === true) return `${id} was a member before; take a new id`;
    if (addresses.includes(address)) return `another member has the address ${address}`;
    addresses.push(address);
  }
  for (const id of known) if (roleOf(current, id) === null) return `${id} is not a member`;
  for (const { id, address } of readdress) {
    if (address === '') return `the member ${id} needs an address`;
    // Naming the present address puts it into the log, where the initial addresses are not.
    if (current.members.some((one) => one.id === id && one.address === address)) continue;
    if (addresses.includes(address)) return `a member has the address ${address} already`;
    addresses.push(address);
  }
  for (const id of promote) if (roleOf(current, id) === 'voter') return `${id} is a voter already`;
  const learner = current.members.find((one) => demote.includes(one.id) && staysLearner(one));
  return learner === undefined ? null : `${learner.id} is no voter`;
}

function roleOf(membership: Membership, id: NodeId): Member['role'] | null {
  return membership.members.find((member) => member.id === id)?.role ?? null;
}

function votersOf(members: readonly Member[]): readonly NodeId[] {
  return members.filter(({ role }) => role === 'voter').map(({ id }) => id);
}

function sameIds(a: readonly NodeId[], b: readonly NodeId[]): boolean {
  return a.length === b.length && a.every((id) => b.includes(id));
}
