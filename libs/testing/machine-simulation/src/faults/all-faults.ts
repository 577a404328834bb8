import type { Fault } from './fault.ts';
import { blackout, gracefulStop, kill, powerLoss, shardKill } from './processes/crashes.ts';
import { hiccups, machinePause, processPause } from './processes/pauses.ts';
import { rollingRestart } from './processes/rolling-restart.ts';
import { clockDrift, clockStep } from './processes/wrong-clocks.ts';

/** Every kind of fault. Each seed draws its own from these. */
export const allFaults: readonly Fault[] = [
  kill,
  powerLoss,
  gracefulStop,
  blackout,
  shardKill,
  processPause,
  machinePause,
  hiccups,
  clockDrift,
  clockStep,
  rollingRestart,
];
