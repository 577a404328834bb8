import { RespClient } from '@kiwi/resp-protocol/testing';
import type { KiwiProcess } from '@kiwi/test-cluster';
import type { Nemesis } from '../stage/nemesis.ts';

/** A fault in an active cluster. The end of the round repairs what it leaves broken. */
interface Crash {
  readonly name: string;
  /** Its relative frequency. */
  readonly weight: number;
  /** The minimum cluster size for this fault. */
  readonly nodes: number;
  readonly strike: (nemesis: Nemesis) => Promise<void>;
}

/** One or two faults at awkward moments. The second does not wait for the cluster to recover. */
export async function crash(nemesis: Nemesis): Promise<void> {
  const fitting = crashes.filter(({ nodes }) => nodes <= nemesis.cluster.nodes.length);
  for (let left = nemesis.dice.chance(0.3) ? 2 : 1; left > 0; left--) {
    const { name, strike } = nemesis.dice.weighted(fitting);
    nemesis.deeds.push(`[${name}]`);
    await strike(nemesis);
    await (left > 1 ? nemesis.while(50, 400) : nemesis.while(0, 300));
  }
}

const crashes: readonly Crash[] = [
  {
    name: 'one killed',
    weight: 4,
    nodes: 1,
    strike: async (nemesis) => nemesis.kill(await nemesis.leaderOrAny(0.5)),
  },
  {
    name: 'all killed',
    weight: 3,
    nodes: 1,
    strike: async (nemesis) => nemesis.kill(...nemesis.cluster.nodes),
  },
  {
    name: 'killed at a checkpoint',
    weight: 4,
    nodes: 1,
    strike: async (nemesis) => {
      const victims = nemesis.dice.chance(0.3)
        ? nemesis.cluster.nodes
        : [await nemesis.leaderOrAny(0.5)];
      await Promise.all(victims.map(askForCheckpoint));
      await nemesis.while(0, 60);
      await nemesis.kill(...victims);
    },
  },
  {
    name: 'killed while starting',
    weight: 3,
    nodes: 1,
    strike: async (nemesis) => {
      const victims = nemesis.dice.chance(0.5)
        ? nemesis.cluster.nodes
        : [await nemesis.leaderOrAny(0)];
      await nemesis.kill(...victims);
      await startAndKill(nemesis, victims, nemesis.dice.integer(1, 3));
    },
  },
  {
    name: 'stopped cleanly',
    weight: 2,
    nodes: 1,
    strike: async (nemesis) => {
      const victims = nemesis.dice.chance(0.4)
        ? nemesis.cluster.nodes
        : [await nemesis.leaderOrAny(0.5)];
      await nemesis.stop(victims, { mayBeStarting: true });
    },
  },
  {
    name: 'killed while stopping',
    weight: 2,
    nodes: 1,
    strike: async (nemesis) => {
      const victim = await nemesis.leaderOrAny(0.5);
      nemesis.beginStop(victim);
      await nemesis.while(0, 100);
      await nemesis.kill(victim);
    },
  },
  {
    name: 'paused',
    weight: 2,
    nodes: 1,
    strike: async (nemesis) => {
      const victim = await nemesis.leaderOrAny(0.7);
      nemesis.pause(victim);
      await nemesis.while(200, 1500);
      if (nemesis.dice.chance(0.3)) await nemesis.kill(victim);
      else victim.signal('SIGCONT');
    },
  },
  {
    name: 'away for long',
    weight: 4,
    nodes: 3,
    strike: async (nemesis) => {
      const absent = await nemesis.leaderOrAny(0.3);
      await nemesis.kill(absent);
      // Long enough for the others to compact their logs beyond the last entry of the absent node.
      await nemesis.while(1000, 2500);
      nemesis.launch(absent);
      // Hits either end of the transfer that brings the node back.
      if (nemesis.dice.chance(0.4)) await nemesis.while(100, 600);
      else return;
      await nemesis.kill(nemesis.dice.chance(0.6) ? absent : await nemesis.leaderOrAny(1));
    },
  },
  {
    name: 'one after the other',
    weight: 2,
    nodes: 3,
    strike: async (nemesis) => {
      for (const node of nemesis.cluster.nodes) {
        await nemesis.kill(node);
        await nemesis.while(0, 150);
        nemesis.launch(node);
        await nemesis.while(100, 500);
      }
    },
  },
];

/** Kills the node again at a random moment of each start. It stays down in the end. */
async function startAndKill(
  nemesis: Nemesis,
  victims: readonly KiwiProcess[],
  times: number,
): Promise<void> {
  for (let i = 0; i < times; i++) {
    nemesis.launch(...victims);
    await nemesis.while(30, 500);
    await nemesis.kill(...victims);
  }
}

/**
 * Sends BGSAVE SCHEDULE without waiting for the result, so that the next fault hits while a
 * checkpoint is written: either this one or one already in progress.
 */
async function askForCheckpoint(node: KiwiProcess): Promise<void> {
  try {
    const client = await RespClient.connect({ port: node.port });
    const answer = client.command('BGSAVE', 'SCHEDULE').catch(() => undefined);
    void answer.then(() => client.close());
  } catch {
    // The node is already down.
  }
}
