import { isDirectoryId } from '../core/config.ts';
import type { MembershipChange, NewMember } from '../core/types.ts';

const isId = (id: unknown): boolean => typeof id === 'string';
const isMember = (member?: Partial<NewMember>): boolean =>
  isId(member?.id) && isId(member?.address) && isDirectoryId(member?.directoryId ?? 1);

const ids = { fits: isId, text: 'strings' };
const members = { fits: isMember, text: 'objects with the strings id and address' };

const lists = {
  addVoters: members,
  addLearners: members,
  readdress: members,
  promote: ids,
  demote: ids,
  rebuild: ids,
  remove: ids,
} satisfies Record<keyof MembershipChange, unknown>;

/** What contradicts the type of a change, or null. In the core, it would stop the leader. */
export function malformedChange(change: MembershipChange): string | null {
  if (typeof change !== 'object' || change === null) return 'the change must be an object';
  for (const [name, { fits, text }] of Object.entries(lists)) {
    const list: unknown = change[name as keyof MembershipChange];
    if (list === undefined || (Array.isArray(list) && list.every((one) => fits(one)))) continue;
    return `${name} must be an array of ${text}`;
  }
  return null;
}
