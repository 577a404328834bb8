import type { MemberView } from './cluster-view.ts';
import { nameOf } from './finding.ts';
import type { Finding } from './finding.ts';

/** There may be a thousand indexes, and one cause for all of them. */
const namedMax = 5;

/** Each member builds its own search indexes, so one can fail alone. */
export function indexFinding(member: MemberView): Finding | null {
  const failed = member.status?.indexes?.filter(({ state }) => state === 'failed') ?? [];
  if (failed.length === 0) return null;
  const names = failed.slice(0, namedMax).map(({ name }) => name);
  const more = failed.length > namedMax ? ` and ${failed.length - namedMax} more` : '';
  const indexes = `${failed.length === 1 ? 'index' : 'indexes'} ${names.join(', ')}${more}`;
  return {
    code: 'index_failed',
    severity: 'critical',
    what: `${nameOf(member)} cannot serve the search ${indexes}.`,
    why: `Queries on this member fail: ${failed[0]?.fault}`,
    advice:
      'Delete keys, add memory or drop an index. The member rebuilds the index once it fits. ' +
      'See docs/using/search.md.',
  };
}
