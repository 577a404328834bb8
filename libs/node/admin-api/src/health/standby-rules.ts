import type { Member } from './process-report.ts';
import { warning } from './finding.ts';
import type { Finding } from './finding.ts';

const lagSecondsMax = 10;

/** @param members as the leader describes them */
export function standbyFindings(members: readonly Member[]): Finding[] {
  const standbys = members.filter(({ lag_seconds }) => typeof lag_seconds === 'number');
  const late = standbys.filter(({ lag_seconds }) => (lag_seconds ?? 0) > lagSecondsMax);
  const why =
    late.length === standbys.length
      ? 'The loss of the main site would lose the writes of about that time.'
      : 'Another standby has the recent writes, but a switchover needs this one too.';
  return late.map(({ node_id, address, lag_seconds }) =>
    warning(
      'standby_lags',
      `Standby ${node_id} (${address}) is ${Math.round(lag_seconds ?? 0)} s behind.`,
      why,
      'Check the link between the sites, and its disk. See docs/operating/standby.md.',
    ),
  );
}
