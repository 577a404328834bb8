import { storageStateOf } from './cluster-view.ts';
import type { Members, MemberView } from './cluster-view.ts';
import { innerNameOf, nameOf } from './finding.ts';
import type { Finding, FindingCode } from './finding.ts';

/** A low hit rate matters only if the disk has much to do. */
const hitRateMin = 0.5;
const readsPerSecondMax = 1000;
/** A node starts with no key in memory. */
const warmUpMs = 600_000;
/** Merges that keep up leave about four runs in a stack. At twelve, they delay checkpoints. */
const runsPerStackMax = 8;
/** A node retries a checkpoint after five seconds. The alert has the same threshold. */
const failedCheckpointsMin = 3;

/** The values that move between disk and memory as a whole, and so have a limit. */
const limitedValues = [
  {
    metric: 'kiwi_storage_largest_json_ratio',
    name: 'JSON document',
    type: 'ReJSON-RL',
    shareMax: 0.75,
    why: 'At the limit, commands that grow it get -OOM.',
  },
  {
    metric: 'kiwi_storage_largest_bloom_ratio',
    name: 'Bloom filter',
    type: 'MBbloom--',
    shareMax: 0.4,
    why:
      'A scaling filter more than doubles in size when it fills up. Beyond the limit, new items ' +
      'get -OOM.',
  },
] as const;

/** Whether a member with data on disk has enough memory, and a disk that keeps up. */
export function storageFindings(one: MemberView): readonly Finding[] {
  const storage = storageStateOf(one);
  if (storage === null) return [];
  const findings: Finding[] = [];
  const warn = (code: FindingCode, what: string, why: string, advice: string): void => {
    findings.push({ code, severity: 'warning', what: `${nameOf(one)} ${what}`, why, advice });
  };
  if (storage.state === 'waiting_for_upgrade') {
    warn(
      'storage_budget_waits',
      'keeps all data in memory, although storage.memory_bytes is set.',
      'The memory budget takes effect once all members run this release and are connected.',
      'Upgrade or start the other members. See docs/operating/upgrades.md.',
    );
  }
  const hitRate = storage.hit_rate ?? 1;
  const uptimeMs = one.status?.uptime_ms ?? 0;
  const readsPerSecond = uptimeMs < warmUpMs ? 0 : (storage.reads * 1000) / uptimeMs;
  if (hitRate < hitRateMin && readsPerSecond > readsPerSecondMax) {
    warn(
      'storage_hit_rate_low',
      `has had a cache hit rate of ${Math.round(hitRate * 100)} % since startup, with ${Math.round(readsPerSecond)} disk reads per second.`,
      'Most commands wait for the disk.',
      'Raise storage.memory_bytes until the working set fits. See docs/operating/disk.md.',
    );
  }
  if (storage.runs_per_stack >= runsPerStackMax) {
    warn(
      'storage_merges_lag',
      `is behind on compaction, with ${Math.round(storage.runs_per_stack)} sorted runs to search per key.`,
      'Its files grow, and reads and writes get slower.',
      'Raise storage.memory_bytes, which makes compaction more efficient, or use a faster disk.',
    );
  }
  for (const { metric, name, type, shareMax, why } of limitedValues) {
    const share = one.metrics?.get(metric) ?? 0;
    if (share < shareMax) continue;
    warn(
      'storage_value_near_limit',
      `has a ${name} at ${Math.round(share * 100)} % of its size limit.`,
      why,
      `Find it with SCAN 0 TYPE ${type} and MEMORY USAGE, and spread it over several keys.`,
    );
  }
  return findings;
}

/** Whether the members can read their data on disk, have room for more, and write checkpoints. */
export function damageFindings(view: Members): (Finding | null)[] {
  return view.members.flatMap((member) => [
    damageOf(member),
    shortageOf(member),
    failuresOf(member),
  ]);
}

function damageOf(member: MemberView): Finding | null {
  const damage = member.status?.damage;
  if (damage === undefined) return null;
  const { error, obstacle } = damage;
  return {
    code: 'disk_damaged',
    severity: obstacle === null ? 'warning' : 'critical',
    what: `${nameOf(member)} has corrupt data on its disk: ${error}`,
    why:
      obstacle === null
        ? 'Some reads fail there until it has repaired itself.'
        : `It cannot repair itself: ${obstacle}.`,
    advice: 'Check the disk. See "Damage on a running node" in docs/operating/recovery.md.',
  };
}

function failuresOf(member: MemberView): Finding | null {
  const failures = member.status?.checkpoint_failures;
  if (failures === undefined || failures.count < failedCheckpointsMin) return null;
  return {
    code: 'checkpoints_fail',
    severity: 'critical',
    what: `The checkpoints of ${innerNameOf(member)} keep failing (${failures.error}).`,
    why: 'Nothing is lost, but its log grows until the disk is full, and restarts take longer.',
    advice: 'Remove the cause, and run SAVE on that member. See docs/operating/recovery.md.',
  };
}

function shortageOf(member: MemberView): Finding | null {
  const shortage = member.status?.disk_shortage;
  if (shortage === undefined) return null;
  const remedy = shortage.includes('set-aside files')
    ? 'Move the set-aside files to another volume, or add space. Kiwi does not read them.'
    : 'Add space, or delete keys.';
  return {
    code: 'disk_takes_no_data',
    severity: 'critical',
    what: `The disk of ${innerNameOf(member)} can take no more data (${shortage}).`,
    why: 'All members reject commands that add data.',
    advice: `${remedy} Writes then resume automatically.`,
  };
}
