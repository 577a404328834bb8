import { ask } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import type { Choice } from '../stage/plan.ts';
import type { Stage } from '../stage/stage.ts';
import { crash } from './crashes.ts';

interface Fault extends Choice {
  /** Nodes that it leaves down start again at the end of the round. */
  strike(
    stage: Stage,
    victims: readonly KiwiProcess[],
    whileDown: () => Promise<unknown>,
  ): Promise<void>;
}

export const allFaults: Readonly<Record<string, Fault>> = {
  kill: {
    standalone: true,
    async strike({ nemesis, plan }, victims, whileDown) {
      await nemesis.kill(...victims);
      // A node returns before or after the others have given up on it.
      await Promise.all([nemesis.while(0, plan.downMs), whileDown()]);
    },
  },

  stop: { standalone: true, strike: ({ nemesis }, victims) => nemesis.stop(victims) },

  pause: {
    standalone: true,
    async strike({ nemesis }, victims) {
      for (const node of victims) nemesis.pause(node);
      // Most pauses outlast an election timeout.
      await nemesis.while(1000, 5000);
      for (const node of victims) node.signal('SIGCONT');
    },
  },

  partition: {
    async strike({ nemesis }, victims) {
      let hasServed = false;
      for (const node of victims) {
        nemesis.isolate(node);
        // This also shows that no connection bypasses the proxies.
        ask(node, 'DEL', 'partitioned').then(
          (reply) => (hasServed ||= reply === 0),
          () => undefined,
        );
      }
      // Some partitions outlast the request timeout.
      await nemesis.while(3000, 14_000);
      if (hasServed) throw new Error('an isolated node has acknowledged a write');
      nemesis.links.heal({ deliversLate: nemesis.dice.chance(0.5) });
    },
  },

  crash: { standalone: true, strike: ({ nemesis }) => crash(nemesis) },
};
