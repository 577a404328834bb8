import type { Expectation } from '../messages.ts';
import type { DirectoryId, DirectoryRecord, Membership, NodeId } from '../types.ts';

export function recordOf({ directories }: Membership, id: NodeId): DirectoryRecord | undefined {
  return directories?.records.find(({ member }) => member === id);
}

/**
 * Whether a node has the id of a member, but does not count as it. Where a membership records
 * directories, that includes a member whose directory is not recorded yet: it may lose that
 * directory unnoticed, so nothing may depend on it.
 */
export function isUncounted(
  membership: Membership,
  id: NodeId,
  directory: DirectoryId | undefined,
): boolean {
  if (membership.directories === undefined) return false;
  const record = recordOf(membership, id);
  if (record !== undefined) return record.directory !== directory;
  return membership.outgoing.includes(id) || membership.members.some((one) => one.id === id);
}

/** The field that tells a member what this membership says of it. */
export function expectationOf(membership: Membership, id: NodeId): { expects?: Expectation } {
  if (membership.directories === undefined) return {};
  const { directory = 0, heldIndex = 0, heldTerm = 0 } = recordOf(membership, id) ?? {};
  return { expects: { origin: membership.directories.origin, directory, heldIndex, heldTerm } };
}
