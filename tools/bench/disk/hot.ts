import { fill } from '../common/command-load.ts';
import { atMost, milliseconds, ratio } from '../common/scorecard.ts';
import { medianOf, ratioOf, takeTurns } from '../common/turns.ts';
import type { Run } from '../common/turns.ts';
import { commands } from './keys.ts';
import { withoutPageCache } from './page-cache.ts';
import type { Trial } from './trial.ts';

const clients = 50;
/** As many cold readers as hot ones would double the latency even if all keys were in memory. */
const coldClients = 10;

/** Compares the hot keys with a node that has no budget, and that node with another checkout. */
export async function measureHotKeys(trial: Trial) {
  const { node, inMemory, keys, options } = trial;
  const { against, nodeFlags } = options;
  const rival =
    against === null ? null : await trial.startKiwi('other', nodeFlags, { checkout: against });
  if (rival !== null) await keys.hot.fill(rival.port);
  const servers = rival === null ? [node, inMemory] : [node, inMemory, rival];
  // A cache may admit a key only when it is read again.
  for (const { port } of [...servers, ...servers]) {
    await fill({ port, to: keys.hot.keys, framesOf: commands.GET });
  }
  for (const name of ['GET', 'SET'] as const) {
    for (const depth of [1, 16]) {
      const loads = servers.map((server) => ({
        server,
        commandsOf: keys.onHot(name),
        clients,
        depth,
      }));
      const [own = [], unbounded = [], other] = await takeTurns(loads, options);
      const title = `hot ${name} per second, ${depth === 1 ? 'no pipeline' : `pipelines of ${depth}`}`;
      trial.reportRates(title, own, 'in memory', unbounded, 0.9);
      if (other)
        trial.reportRates('  without a budget', unbounded, 'in the other Kiwi', other, 0.98);
    }
  }
  if (rival !== null) await trial.remove(rival);
  await measureDisturbance(trial);
}

async function measureDisturbance({ node, keys, card, options }: Trial) {
  const hot = { server: node, commandsOf: keys.onHot('GET'), clients, depth: 1 };
  const beside = { commandsOf: keys.onCold('GET'), clients: coldClients, depth: 1 };
  const [disturbed = [], alone = []] = await withoutPageCache([node], () =>
    takeTurns([{ ...hot, beside }, hot], options),
  );
  const factor = ratioOf(disturbed, alone, 'p99Ms');
  const p99 = (runs: Run[]) => milliseconds(medianOf(runs, 'p99Ms'));
  const name = `p99 of ${clients} hot readers beside ${coldClients} cold ones`;
  card.add([name, p99(disturbed), `${p99(alone)} alone (${ratio(factor)})`], atMost(factor, 2));
}
