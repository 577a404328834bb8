// An operator who knows nothing but the sentences of `kiwi doctor` and the pages that they name.
import type { Finding } from '@kiwi/admin-api/health';
import { machineOf } from '@kiwi/sharding';
import type { Machine } from '../machines/machine.ts';
import { runDoctor } from '../operator/doctor.ts';
import { failOver } from '../sites/failover.ts';
import type { Stage } from '../stage/stage.ts';
import { Violation } from '../violation.ts';
import { keysAt } from './volumes.ts';
import type { Volume, Volumes } from './volumes.ts';

const roundsMax = 8;

export interface Outcome {
  /** That of the cluster that serves in the end. */
  readonly stage: Stage;
  /** The keys that the operator was told to export, because the cluster goes on without them. */
  readonly exported: readonly string[];
}

/** Asks the doctor and does what it says, until it finds nothing critical. */
export async function followDoctor(stage: Stage, volumes: Volumes): Promise<Outcome> {
  const exported: string[] = [];
  let advice = '';
  for (let round = 0; round < roundsMax; round++) {
    await stage.scheduler.sleep(2 * stage.plan.electionTimeoutMaxMs);
    const critical = askAround(stage).filter(({ severity }) => severity === 'critical');
    if (critical.length === 0) return { stage, exported };
    for (const { code, what } of critical) {
      stage.note('doctor', `${code}: ${what}`);
      stage.reached(`the doctor finds ${code}`);
    }
    advice = critical.map((one) => one.advice).join(' ');
    stage.note('doctor', advice);
    if (bringBack(stage, volumes, advice)) continue;
    const apart = namedIn(stage, advice, /Stop (members? [^.]*), and export/g);
    for (const machine of apart) machine.kill();
    if (apart.length > 0) exported.push(...(await exportFrom(stage, apart)));
    const survivors = namedIn(stage, advice, /Otherwise recover from (member \d+)/g);
    if (survivors.length > 0) return { stage: await recover(stage, survivors), exported };
    for (const machine of namedIn(stage, advice, /restart (members? [^.]*) with an empty/g)) {
      volumes.replace(machine, null);
      machine.start();
    }
  }
  throw new Violation('doctor', `its advice does not help: ${advice}`);
}

/** The findings at any machine, or at the next one if they say so. */
function askAround(stage: Stage): Finding[] {
  let findings: Finding[] = [];
  for (const machine of stage.random.shuffled(stage.cluster.machines)) {
    findings = runDoctor(stage, machine);
    if (!findings.some(({ advice }) => advice.includes('ask another member'))) break;
  }
  return findings;
}

/** Returns whether there was a member to start, or a directory to bring back. */
function bringBack(stage: Stage, volumes: Volumes, advice: string): boolean {
  const restart = (pattern: RegExp, hidden: Map<Machine, Volume>) => {
    for (const machine of namedIn(stage, advice, pattern)) {
      const volume = hidden.get(machine);
      if (volume !== undefined) volumes.replace(machine, volume);
      hidden.delete(machine);
    }
  };
  restart(/Restart (members? [^.]*) with the later data directory/g, volumes.beneathMount);
  restart(/mount them and restart (members? [^.]*)/g, volumes.unmounted);
  const stopped = namedIn(stage, advice, /[Ss]tart (members? [^.]*)/g).filter(({ isUp }) => !isUp);
  for (const machine of stopped) machine.start();
  return stopped.length > 0;
}

async function exportFrom(stage: Stage, machines: readonly Machine[]): Promise<string[]> {
  const copy = await failOver(stage, machines, { supersede: false });
  const [node] = copy.cluster.machines as [Machine];
  const keys = await keysAt(copy, node);
  node.kill();
  return keys ?? [];
}

function recover(stage: Stage, survivors: readonly Machine[]): Promise<Stage> {
  for (const machine of stage.cluster.machines) machine.kill();
  return failOver(stage, survivors, { supersede: false });
}

/** The machines of the members that the first group of the pattern lists. */
function namedIn({ cluster }: Stage, advice: string, pattern: RegExp): Machine[] {
  const lists = [...advice.matchAll(pattern)].map(([, list = '']) => list);
  const ids = (lists.join().match(/\d+/g) ?? []).map((id) => machineOf(Number(id)));
  return cluster.machines.filter(({ id }) => ids.includes(id));
}
