import { ClusterError } from '@kiwi/admin-api';
import type { AdminResponse, AdminRoute } from '@kiwi/admin-api';
import type { Coordinator } from '@kiwi/coordinator';
import { noteHeldUpgrade } from '@kiwi/data-directory';
import type { Disk } from '@kiwi/data-directory';
import { pause, withTimeout } from '@kiwi/kernel';
import type { Clock } from '@kiwi/kernel';
import type { AuditLog } from '@kiwi/observability';
import { reachReadPoint } from '@kiwi/redis-server';
import { flag, message, orNull, ownRelease, previousRelease, rpc, text } from '@kiwi/rpc';
import type { Processes } from '@kiwi/rpc';
import { newLogFeatures } from '@kiwi/state-machine';

/** A process tells its release, and whether its log has enabled that. A leader can enable it. */
const upgrade = rpc(
  'upgrade',
  message({ finalize: flag }),
  // `isFinalized` is null if the process cannot confirm what its shard has committed.
  message({ release: text, isManual: flag, isFinalized: orNull(flag) }),
);

const readMs = 1_000;
const retryMs = 250;
const finalizingMs = 10_000;

export interface UpgradeHost {
  readonly configuration: {
    readonly dataDirectory: string;
    readonly cluster: { readonly finalizeUpgrades: string };
  };
  readonly world: { readonly clock: Clock; readonly disk: Disk };
  readonly audit: Pick<AuditLog, 'record'>;
  /** Null without shards. */
  readonly shard: {
    readonly isServing: boolean;
    readonly map: { readonly shards: readonly unknown[] };
  } | null;
}

/** Shows operators whether they can roll an upgrade back, and finalizes it for them. */
export class ClusterUpgrade {
  readonly #host: UpgradeHost;
  readonly #coordinator: Coordinator;
  readonly #processes: Processes;
  #heldSinceMs: number | null = null;
  #isStopped = false;

  constructor(host: UpgradeHost, coordinator: Coordinator, processes: Processes) {
    this.#host = host;
    this.#coordinator = coordinator;
    this.#processes = processes;
    const isManual = host.configuration.cluster.finalizeUpgrades === 'manual';
    processes.serve(upgrade, async ({ finalize }) => {
      if (finalize) coordinator.finalizeUpgrade();
      return { release: ownRelease, isManual, isFinalized: await this.#isFinalized() };
    });
  }

  get status(): { readonly upgradeHeldSinceMs?: number } {
    const sinceMs = this.#coordinator.logFeatures.isHolding ? this.#heldSinceMs : null;
    return sinceMs === null ? {} : { upgradeHeldSinceMs: sinceMs };
  }

  readonly routes: readonly AdminRoute[] = [
    {
      method: 'GET',
      path: '/cluster/upgrade',
      purpose: 'read',
      summary: 'The release of each node, and whether the upgrade can be rolled back.',
      handle: async () => json(await this.#ask(false)),
    },
    {
      method: 'POST',
      path: '/cluster/upgrade/finalize',
      purpose: 'change',
      summary: 'Enables the features of this release. Afterward, the previous one cannot run.',
      handle: async ({ caller }) => json(await this.#finalize(caller.host ?? '')),
    },
  ];

  start(): void {
    void this.#noteHold();
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Whether all shards have made the switch, and no machine runs the previous release. */
  async isComplete(): Promise<boolean> {
    const { is_finalized: isFinalized, nodes } = await this.#ask(false);
    return isFinalized && nodes.every(({ release }) => release === ownRelease);
  }

  async #finalize(client: string) {
    const {
      world: { clock },
      audit,
    } = this.#host;
    let state = await this.#ask(false);
    if (state.is_finalized) return state;
    // A node that is down may have been rolled back since its last announcement.
    const late = state.nodes.find(({ release }) => release !== ownRelease);
    if (late !== undefined) {
      const fault =
        late.release === null ? 'does not answer; start or remove it' : `runs Kiwi ${late.release}`;
      throw new ClusterError(
        'refused',
        `all nodes must run Kiwi ${ownRelease}, but node ${late.id} ${fault}`,
      );
    }
    audit.record('upgrade_finalizing', { client, release: ownRelease });
    for (
      const endMs = clock.now() + finalizingMs;
      clock.now() < endMs;
      await pause(clock, retryMs)
    ) {
      state = await this.#ask(true);
      if (state.is_finalized) return state;
    }
    throw new ClusterError(
      'indeterminate',
      'not every shard has confirmed it, so a rollback may be impossible; repeat the request',
    );
  }

  async #ask(finalize: boolean) {
    const { answers, missing } = await this.#processes.gather(upgrade, { finalize });
    const shards = Array.from(this.#host.shard?.map.shards ?? [null], (_, shard) => {
      const isHere = ({ process }: (typeof answers | typeof missing)[number]) =>
        process.shard === shard;
      const responses = answers.filter(isHere).map(({ response }) => response);
      // Each process speaks of the features of its own release.
      const own = responses.filter(({ release }) => release === ownRelease);
      const said = own.map(({ isFinalized }) => isFinalized);
      if (said.includes(true)) return true;
      // All members of a shard may still run the previous release.
      const isOlder =
        responses.length > 0 &&
        responses.every(({ release }) => release === previousRelease) &&
        !missing.some(isHere);
      return said.includes(false) || isOlder ? false : null;
    });
    const nodes = [...new Set(this.#processes.all.map(({ machine }) => machine))].map((id) => {
      const lacking = missing.find(({ process }) => process.machine === id);
      const { release = null, isManual } =
        (lacking ? null : answers.find(({ process }) => process.machine === id)?.response) ?? {};
      const mode = isManual === undefined ? null : isManual ? 'manual' : 'auto';
      return { id, release, finalize_upgrades: mode };
    });
    const isFinalized = shards.length > 0 && shards.every((one) => one === true);
    return {
      release: ownRelease,
      previous_release: previousRelease,
      is_finalized: isFinalized,
      can_roll_back: shards.includes(true) ? false : shards.includes(null) ? null : true,
      held_features: isFinalized ? [] : newLogFeatures,
      nodes,
    };
  }

  async #isFinalized(): Promise<boolean | null> {
    const { world, shard } = this.#host;
    if (shard?.isServing === false) return null;
    const { logFeatures } = this.#coordinator;
    const failure = await withTimeout(world.clock, readMs, reachReadPoint(this.#coordinator)).catch(
      String,
    );
    return logFeatures.isFinalized || (failure === null ? false : null);
  }

  /** A node that starts does not know yet whether its log has the features. */
  async #noteHold(): Promise<void> {
    const { world, configuration } = this.#host;
    const { logFeatures } = this.#coordinator;
    while (!this.#isStopped && logFeatures.isHolding && this.#heldSinceMs === null) {
      await pause(world.clock, readMs);
      if (this.#isStopped || (await this.#isFinalized()) !== false) continue;
      this.#heldSinceMs = await noteHeldUpgrade(
        configuration.dataDirectory,
        ownRelease,
        world,
      ).catch(() => null);
    }
  }
}

function json(value: unknown): AdminResponse {
  return { headers: { 'content-type': 'application/json' }, body: JSON.stringify(value) };
}
