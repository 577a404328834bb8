import { keyFileOf } from '../../backup/key-files.ts';
import type { SimulatedBackupStore } from '../../backup/simulated-backup-store.ts';
import type { Call } from '../../clients/call.ts';
import { ClientGroup } from '../../clients/client-group.ts';
import { withClient } from '../../clients/simulated-client.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import type { Stage } from '../../stage/stage.ts';
import type { MachineClock } from '../../time/machine-clock.ts';
import { Violation } from '../../violation.ts';
import type { RunningWorkload, Workload } from '../workload.ts';
import { untilBackupCatchesUp } from './caught-up.ts';
import { Journal, journalKeysOf, readLists } from './journal.ts';
import type { Append } from './journal.ts';
import { RestoreCheck } from './restore-check.ts';
import type { EarlierBackup } from './restore-check.ts';

/** A transaction of this size reaches the log in parts. */
const uploadBytes = 1_100_000;

/** Clients append to lists, and each restore must give the lists of the moment that it names. */
export const restore: Workload = {
  name: 'restore',
  suits: ({ backupTarget }) => backupTarget !== '',
  isMandatory: true,
  start: (stage) => new RunningRestore(stage),
};

/** @throws Violation if an encrypted backup shows a text that clients have written */
export function checkEncryption(stage: Stage, store: SimulatedBackupStore, marker: string): void {
  if (keyFileOf(stage.plan.settings) === '') return;
  const path = store.pathWith(marker);
  if (path !== undefined) throw new Violation('restore', `${path} is not encrypted`);
  stage.reached('an encrypted backup');
}

class RunningRestore implements RunningWorkload {
  readonly #stage: Stage;
  readonly #clients: ClientGroup;
  readonly #appends: Append[] = [];
  readonly #earlier: EarlierBackup[] = [];
  /** It includes the clocks of machines that have left. */
  readonly #clocks = new Set<MachineClock>();
  #elements = 0;

  constructor(stage: Stage) {
    const { random, scheduler, plan, backupStore } = stage;
    this.#stage = stage;
    this.#clients = new ClientGroup(stage, 'restore');
    for (let i = 0; i < 3; i++) this.#clients.add((client) => this.#append(client));
    stage.onStir(() => this.#noteClocks());
    // Each machine gets the new key at another time, so a leader may lack it.
    const rotationsMs = Array.from({ length: 4 }, () => random.between(0, plan.troubleMs));
    const startMs = scheduler.now;
    backupStore.hasRotated = (id) => scheduler.now - startMs > (rotationsMs[id % 4] as number);
    for (let i = 0; i < (plan.resharding?.shardsMax ?? plan.shards); i++) {
      scheduler.after(random.between(0.4, 1) * plan.troubleMs, () => {
        this.#earlier.push({ store: backupStore.copy(random.fork()), takenMs: scheduler.now });
      });
    }
  }

  get operations(): number {
    return this.#clients.operations;
  }

  /** The other workloads probe the commands. */
  probe(): Promise<void> {
    return Promise.resolve();
  }

  stop(): Promise<void> {
    return this.#clients.stop();
  }

  async check(): Promise<void> {
    const stage = this.#stage;
    stage.backupStore.hasRotated = () => true;
    const backup = await untilBackupCatchesUp(stage);
    checkEncryption(stage, backup.store, 'journal');
    const final = await withClient(stage, 'restore-reader', {}, (client) =>
      readLists(client, stage.plan),
    );
    const journal = new Journal(this.#appends, final, stage.cluster.slots);
    const clockErrors = [...this.#clocks].flatMap(({ errors }) => errors);
    const check = new RestoreCheck(stage, journal, clockErrors);
    await check.latest(backup);
    await check.atSomeTime(backup);
    for (const earlier of this.#earlier) {
      await check.afterDisaster(earlier);
      await check.beforeSomeCommand(backup);
    }
  }

  async #append(client: SimulatedClient): Promise<void> {
    const { random, plan } = this.#stage;
    const journalKeys = journalKeysOf(plan);
    const draw = (): string[] =>
      Array.from({ length: random.pick([1, 1, 2, 3]) }, () => `e${++this.#elements}`);
    if (random.chance(0.3)) {
      const key = random.pick(journalKeys);
      const elements = draw();
      const commands = elements.map((element) => ['RPUSH', key, element]);
      if (random.chance(0.002)) commands.unshift(['SET', `${key}:large`, 'x'.repeat(uploadBytes)]);
      this.#appends.push({ key, elements, call: await client.transaction(commands) });
      return;
    }
    const writes = draw().map((element) => ({
      key: random.pick(journalKeys),
      elements: [element],
    }));
    const calls = await client.pipeline(
      writes.map(({ key, elements }) => ['RPUSH', key, ...elements]),
    );
    this.#appends.push(...writes.map((write, i) => ({ ...write, call: calls[i] as Call })));
  }

  #noteClocks(): void {
    for (const { clock } of this.#stage.cluster.machines) this.#clocks.add(clock);
  }
}
