import type { ClusterView, MemberView } from '../cluster-view.ts';
import type { Finding } from './finding.ts';
import { nameOf } from './names.ts';

/** Whether the members that keep their data on disk can read it, and have room for more. */
export function damageFindings(view: ClusterView): readonly Finding[] {
  return view.members.flatMap((member) => [...damageOf(member), ...shortageOf(member)]);
}

function damageOf(member: MemberView): readonly Finding[] {
  const damage = member.status?.damage;
  if (damage === undefined) return [];
  const { error, obstacle } = damage;
  return [
    {
      code: 'disk_damaged',
      severity: obstacle === null ? 'warning' : 'critical',
      what: `${nameOf(member)} has damaged data on its disk: ${error}`,
      why:
        obstacle === null
          ? 'Some reads fail there until it has repaired itself.'
          : `It cannot repair itself: ${obstacle}.`,
      advice: 'Check the disk. See "Damage on a running node" in docs/recovery.md.',
    },
  ];
}

function shortageOf(member: MemberView): readonly Finding[] {
  const shortage = member.status?.disk_shortage;
  if (shortage === undefined) return [];
  return [
    {
      code: 'disk_takes_no_data',
      severity: 'critical',
      what: `The disk of ${nameOf(member)} can take no more data (${shortage}).`,
      why: 'All members refuse commands that add data.',
      advice: 'Add space, or delete keys. Writes then continue by themselves.',
    },
  ];
}
