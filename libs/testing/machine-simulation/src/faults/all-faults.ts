import type { Fault } from './fault.ts';
import { damagedMember, lostDisk } from './members/lost-data.ts';
import { emptiedDirectory, missingMounts, oldCopy } from './members/lost-directories.ts';
import { joining, leaderTransfer, leaving, moving } from './members/member-changes.ts';
import {
  bridge,
  connectionResets,
  delay,
  flapping,
  leaderIsolation,
  oneWayPartition,
  packetLoss,
  partition,
  slowLinks,
  unplugging,
} from './network/link-faults.ts';
import {
  blackout,
  gracefulStop,
  hiccups,
  kill,
  longPause,
  machinePause,
  powerLoss,
  processHang,
  processPause,
  rollingRestart,
  shardKill,
} from './processes/crashes-and-pauses.ts';
import { clockDrift, clockStep } from './processes/wrong-clocks.ts';
import { resharding } from './resharding/resharding.ts';
import { troubleAtAStep } from './resharding/trouble-at-a-step.ts';
import { abandonedUpload } from './storage/abandoned-upload.ts';
import { failingBackupStore, slowBackupStore } from './storage/backup-store-faults.ts';
import { flippedBits, readErrors } from './storage/damaged-runs.ts';
import {
  crashAtDiskOperation,
  diskErrors,
  diskStall,
  fullDisk,
  slowDisk,
} from './storage/disk-faults.ts';
import { slowCluster, slowLeader } from './storage/slow-syncs.ts';

/** Every kind of fault. Each seed draws its own from these. */
export const allFaults: readonly Fault[] = [
  kill,
  powerLoss,
  gracefulStop,
  blackout,
  shardKill,
  processPause,
  longPause,
  processHang,
  machinePause,
  hiccups,
  clockDrift,
  clockStep,
  slowDisk,
  slowLeader,
  slowCluster,
  diskStall,
  fullDisk,
  diskErrors,
  crashAtDiskOperation,
  abandonedUpload,
  readErrors,
  flippedBits,
  slowBackupStore,
  failingBackupStore,
  rollingRestart,
  partition,
  oneWayPartition,
  bridge,
  leaderIsolation,
  flapping,
  unplugging,
  packetLoss,
  delay,
  slowLinks,
  connectionResets,
  joining,
  leaving,
  moving,
  lostDisk,
  damagedMember,
  emptiedDirectory,
  oldCopy,
  missingMounts,
  leaderTransfer,
  resharding,
  troubleAtAStep,
];
