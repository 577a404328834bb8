import { faultlessDisk } from '../disk/disk-faults.ts';
import type { DiskFaults } from '../disk/disk-faults.ts';
import { faultlessNetwork } from '../network/network-faults.ts';
import type { NetworkFaults } from '../network/network-faults.ts';

/** Random faults of a simulated cluster. Crashes and partitions are requested by the caller. */
export interface SimulationFaults {
  readonly network: NetworkFaults;
  readonly disk: DiskFaults;
  /** Clocks run fast or slow by up to this share: 0.05 is five percent. */
  readonly clockDriftMax: number;
}

export const noFaults: SimulationFaults = {
  network: faultlessNetwork,
  disk: faultlessDisk,
  clockDriftMax: 0,
};
