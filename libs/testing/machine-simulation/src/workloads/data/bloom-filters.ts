import { KeyHistories } from '../../checks/key-histories.ts';
import type { KeyHistory } from '../../checks/key-histories.ts';
import { isAcknowledged, replyOf, violationBy } from '../../clients/call.ts';
import type { Call } from '../../clients/call.ts';
import { ClientGroup } from '../../clients/client-group.ts';
import type { Turn } from '../../clients/client-group.ts';
import { withClient } from '../../clients/simulated-client.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import { running } from '../workload.ts';
import type { Workload } from '../workload.ts';

const name = 'bloom-filters';
const usesPerKey = 100;

/** A filter finds every item whose addition was acknowledged, also after it has scaled. */
export const bloomFilters: Workload = {
  name,
  start(stage) {
    const { random } = stage;
    const group = new ClientGroup(stage, name);
    const keys = new KeyHistories(stage, name, usesPerKey);
    let items = 0;

    const add = async (client: SimulatedClient, { key, calls }: KeyHistory): Promise<void> => {
      // A small filter scales often, and a large one has several parts in a checkpoint.
      const capacity = random.pick(['4', '30', '10000']);
      const added = Array.from({ length: random.integer(1, 4) }, () => `item${++items}`);
      const command = random.chance(0.7)
        ? ['BF.INSERT', key, 'CAPACITY', capacity, 'ITEMS', ...added]
        : ['BF.MADD', key, ...added];
      calls.push(await client.send(command));
    };
    const turn: Turn = async (client) => {
      const history = keys.pick();
      const latest = history.calls.findLast(isAcknowledged);
      if (latest === undefined || random.chance(0.6)) return add(client, history);
      const addition = random.chance(0.5) ? latest : random.pick(history.calls);
      if (!isAcknowledged(addition)) return;
      checkFound(addition, await client.send(['BF.MEXISTS', history.key, ...itemsOf(addition)]));
    };
    for (let left = random.integer(2, 4); left > 0; left--) group.add(turn);

    const check = () =>
      withClient(stage, `${name}-reader`, {}, async (client) => {
        for (const { key, calls } of keys.all) {
          for (const addition of calls.filter(isAcknowledged)) {
            checkFound(addition, await client.insist(['BF.MEXISTS', key, ...itemsOf(addition)]));
          }
          checkCount(calls, await client.insist(['BF.CARD', key]));
        }
      });
    return running(stage, group, { probe, check });
  },
};

function itemsOf({ command }: Call): string[] {
  return command.filter((argument) => argument.startsWith('item'));
}

/** RESP2 says yes with 1, and RESP3 with a boolean. */
function countYes(call: Call): number {
  return [replyOf(call)].flat().filter((one) => one === 1 || one === true).length;
}

function checkFound(addition: Call, lookUp: Call): void {
  if (lookUp.outcome.kind !== 'reply' || countYes(lookUp) === itemsOf(addition).length) return;
  throw violationBy('Bloom filters', 'a filter denies an item that it has taken', addition, lookUp);
}

/** A filter counts the items that it reported as new, and perhaps those without a reply. */
function checkCount(additions: readonly Call[], count: Call): void {
  const least = additions.reduce((sum, addition) => sum + countYes(addition), 0);
  const unknown = additions.filter(({ outcome }) => outcome.kind === 'unknown');
  const most = least + unknown.flatMap(itemsOf).length;
  const found = Number(replyOf(count));
  if (found >= least && found <= most) return;
  throw violationBy('Bloom filters', `the filter has taken ${least} to ${most} items`, count);
}

async function probe(client: SimulatedClient, key: string): Promise<void> {
  await client.demand(['BF.ADD', key, 'a']);
  await client.demand(['BF.EXISTS', key, 'a']);
}
