import type { MemberView } from '../node-view.ts';

/** A reachable voter, for `NodeView.members`. */
export const memberView = (id: string, more: Partial<MemberView> = {}): MemberView => ({
  id,
  host: `host${id}`,
  port: 7000 + Number(id),
  role: 'voter',
  reachable: true,
  contactMs: null,
  ackedIndex: null,
  unsentBytes: 0,
  ...more,
});
