import { withClient } from '../clients/simulated-client.ts';
import type { SimulatedClient } from '../clients/simulated-client.ts';
import type { Machine } from '../machines/machine.ts';
import type { Stage } from '../stage/stage.ts';

/** The content of a disk that is not in use. */
export interface Volume {
  readonly mount: () => void;
  /** The acknowledged writes that it holds. */
  readonly keys: readonly string[];
}

/** Writes keys, and knows which volumes hold them. */
export class Volumes {
  /** The volumes that are missing at their mount points. */
  readonly unmounted = new Map<Machine, Volume>();
  /** The directories that were filled during a missing mount, and that the volume hides now. */
  readonly beneathMount = new Map<Machine, Volume>();
  readonly #stage: Stage;
  readonly #acknowledged: string[] = [];
  /** The acknowledged writes on the disk that each machine uses. */
  readonly #held = new Map<Machine, readonly string[]>();
  #sent = 0;

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  get operations(): number {
    return this.#sent;
  }

  /** The acknowledged writes that any volume still holds, also among set-aside files. */
  get surviving(): string[] {
    const hidden = [...this.unmounted.values(), ...this.beneathMount.values()];
    return [...new Set([...this.#held.values(), ...hidden.map(({ keys }) => keys)].flat())];
  }

  /** Tries a few writes, which are enough to reach each shard. They may be refused. */
  async write(machine: Machine): Promise<void> {
    const keys = Array.from({ length: 4 }, () => `key${this.#sent++}`);
    await visit(this.#stage, machine, async (client) => {
      const calls = await client.pipeline(keys.map((key) => ['SET', key, 'v']));
      this.#acknowledged.push(...keys.filter((_, i) => calls[i]?.outcome.kind === 'reply'));
    });
    // Until a member has stored that they are committed, any leader may replace them.
    const { electionTimeoutMinMs, heartbeatMs } = this.#stage.plan;
    await this.#stage.scheduler.sleep(electionTimeoutMinMs + 5 * heartbeatMs);
    for (const one of this.#stage.cluster.machines) this.#look(one);
  }

  snapshot(machine: Machine): Volume {
    this.#look(machine);
    return { mount: machine.disk.snapshot(), keys: this.#held.get(machine) ?? [] };
  }

  /** Turns the machine off, and gives it this volume or an empty disk. Returns what it had. */
  replace(machine: Machine, volume: Volume | null): Volume {
    machine.losePower();
    const former = this.snapshot(machine);
    this.#stage.note(machine.name, `gets a disk with ${volume?.keys.length ?? 'no'} keys`);
    if (volume === null) machine.disk.wipe();
    else volume.mount();
    this.#held.set(machine, volume?.keys ?? []);
    return former;
  }

  #look(machine: Machine): void {
    const databases = machine.processes.flatMap(
      ({ server }) => server?.components.keyspace.databases[0] ?? [],
    );
    const present = this.#acknowledged.filter((key) => databases.some((one) => one.has(key)));
    this.#held.set(machine, [...new Set([...(this.#held.get(machine) ?? []), ...present])]);
  }
}

/** The keys that a machine shows its clients, or null if it serves none. */
export async function keysAt(stage: Stage, machine: Machine): Promise<string[] | null> {
  let keys: string[] | null = null;
  await visit(stage, machine, async (client) => {
    const { outcome } = await client.send(['KEYS', '*']);
    if (outcome.kind === 'reply') keys = (outcome.value as string[]).sort();
  });
  return keys;
}

function visit(
  stage: Stage,
  { address }: Machine,
  use: (client: SimulatedClient) => Promise<void>,
) {
  return withClient(stage, `client of ${address}`, { address, protocol: 2 }, use);
}
