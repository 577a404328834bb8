import { KiwiError } from '@kiwi/kernel';
import type { SeededRandom } from '@kiwi/kernel/testing';
import type { KiwiServer } from '@kiwi/kiwi-server/processes';
import { catchUpWithSequence } from '../age/aged-cluster.ts';
import { Crossings } from '../age/crossings.ts';
import { SimulatedBackupStore } from '../backup/simulated-backup-store.ts';
import { Cluster } from '../machines/cluster.ts';
import type { SimulatedProcess } from '../machines/simulated-process.ts';
import type { LogRecord } from '../machines/surroundings.ts';
import { SimulatedNetwork } from '../network/simulated-network.ts';
import { drawDuration } from '../plan/durations.ts';
import type { Plan } from '../plan/plan.ts';
import type { Stage } from '../stage/stage.ts';
import { Scheduler } from '../time/scheduler.ts';
import { Violation } from '../violation.ts';
import { checkCheckpointsLoad } from './checkpoints-load.ts';
import { Lockstep } from './members-agree.ts';
import { MoveWatch } from './moves-are-sound.ts';
import { pathOf, watchDecisions } from './rare-paths.ts';

/** Longer values are cut, so that a line stays readable. */
const valueLengthMax = 300;

/** The HTTP server measures `duration_ms` in real time, so it differs between two runs. */
const hiddenFields = ['component', 'audit', 'shard', 'duration_ms'];

/** A line of the trace: the true time in seconds, who acts, and what happens. */
export function traceLine(nowMs: number, actor: string, text: string): string {
  return `${(nowMs / 1000).toFixed(4).padStart(9)} ${actor.padEnd(12)} ${text}`;
}

function describeRecord({ level, event, fields }: LogRecord): string {
  const shown = Object.entries(fields)
    .filter(([name]) => !hiddenFields.includes(name))
    .map(([name, value]) => `${name}=${describeValue(value).slice(0, valueLengthMax)}`);
  return [level.toUpperCase(), event, ...shown].join(' ');
}

function describeValue(value: unknown): string {
  if (value instanceof Error) return JSON.stringify(value.message);
  return typeof value === 'object' ? JSON.stringify(value) : String(value);
}

/** A node logs these events only if it or another one has a bug. */
const alarms = new Set([
  'checkpoint_stale_pages',
  'member_differs',
  'digest_failed',
  'other_cluster',
  'two_histories',
  'message_refused',
  'command_failed',
  'pubsub.message_refused',
]);

function isAlarm({ event, fields }: LogRecord): boolean {
  const { error } = fields;
  return (
    alarms.has(event) || (error instanceof KiwiError && error.code === 'KIWI_CHECKPOINT_INCOMPLETE')
  );
}

export interface StageObservers {
  /** Receives the lines of the trace. */
  readonly onLine?: ((line: string) => void) | undefined;
  readonly onReached?: (path: string) => void;
}

/** Creates the machines of a plan and everything around them. It starts nothing. */
export function createStage(
  plan: Plan,
  random: SeededRandom,
  { onLine, onReached: reached = () => undefined }: StageObservers = {},
): Stage {
  const scheduler = new Scheduler(plan.ages?.wallClockMs);
  const shared = {
    plan,
    scheduler,
    network: new SimulatedNetwork(scheduler, random.fork()),
    backupStore: new SimulatedBackupStore(scheduler, random.fork()),
    note: (actor: string, text: string) => onLine?.(traceLine(scheduler.now, actor, text)),
  };
  const expectedAlarms = new Set<string>();
  const lockstep = new Lockstep((violation) => {
    if (!expectedAlarms.has('other_cluster')) scheduler.abort(violation);
  });
  const crossings = new Crossings(plan.ages, reached);
  const serving = (server: KiwiServer, process: SimulatedProcess): void => {
    watchDecisions(server, reached);
    lockstep.watch(server);
    moves.watch(server);
    catchUpWithSequence(server);
    crossings.watch(server, process);
  };
  const cluster = new Cluster({ ...shared, serving }, random.fork());
  const moves = new MoveWatch({ ...shared, cluster, reached });
  cluster.onLog((record) => {
    const path = pathOf(record);
    if (path !== null) reached(path);
    if (onLine !== undefined) shared.note(record.process.name, describeRecord(record));
    checkCheckpointsLoad({ scheduler, reached }, record, (loaded) => crossings.loaded(loaded));
    if (!isAlarm(record) || expectedAlarms.has(record.event)) return;
    scheduler.abort(new Violation('no alarm', `${record.process.name}: ${describeRecord(record)}`));
  });
  const stirred: (() => void)[] = [];
  return forkStage({
    ...shared,
    cluster,
    random,
    expectedAlarms,
    faults: { underWay: 0, begun: 0, calmFromMs: Infinity },
    isTracing: onLine !== undefined,
    reached,
    stir: () => stirred.forEach((listener) => listener()),
    onStir: (listener) => void stirred.push(listener),
  });
}

/** The same stage with a generator of its own. */
export function forkStage(stage: Omit<Stage, 'drawDuration'>): Stage {
  const random = stage.random.fork();
  return { ...stage, random, drawDuration: () => drawDuration(random, stage.plan) };
}
