import { registerModel } from '../../checks/models.ts';
import { describeCall, replyOf } from '../../clients/call.ts';
import type { Call, Command } from '../../clients/call.ts';
import { Violation } from '../../violation.ts';
import { dataWorkload } from './data-workload.ts';

/** A command of this size goes through the log in parts. */
const uploadBytesMin = 1024 * 1024;
/** Each large value costs real time on every member. */
const largeValuesMax = 6;

/** Registers with a few values that are uploaded in parts, among small ones. */
export const largeValues = dataWorkload({
  name: 'large-values',
  model: registerModel,
  usesPerKey: 30,

  turn({ stage, random, keys, unique }) {
    let largeLeft = largeValuesMax;
    let stirredMs = -Infinity;
    stage.onStir(() => (stirredMs = stage.scheduler.now));
    const commandFor = (key: string): Command => {
      if (random.chance(0.2)) return ['GET', key];
      // The few large values are best spent when a fault begins.
      const isStirred = stage.scheduler.now - stirredMs < 5;
      const isLarge = random.chance(isStirred ? 0.25 : 0.01) && largeLeft-- > 0;
      if (isLarge) stage.reached('a large value');
      const bytes = isLarge ? uploadBytesMin + random.below(100_000) : random.pick([20, 20, 3_000]);
      return ['SET', key, valueOf(`${unique()}/${bytes}`), 'GET'];
    };
    return async (client) => {
      const sent: Promise<unknown>[] = [];
      for (let left = random.integer(1, 4); left > 0 && client.connection !== null; left--) {
        const { key, calls } = keys.pick();
        sent.push(client.send(commandFor(key)).then((call) => calls.push(withLabels(call))));
        await stage.scheduler.sleep(random.exponential(0.7));
      }
      await Promise.all(sent);
    };
  },

  async probe(client, key) {
    // Only the first probe of a run pays for a large value.
    const bytes = key.includes('-probe-1:') ? uploadBytesMin : 20;
    await client.demand(['SET', key, valueOf(`probe/${bytes}`)]);
    await client.demand(['DEL', key]);
  },

  readAll: async (client, key) => withLabels(await client.insist(['GET', key])),
});

/** A value repeats its label, which ends with its size. So a misplaced part shows. */
function valueOf(label: string): string {
  return ''.padEnd(Number(label.split('/')[1]), `${label};`);
}

function labelOf(value: string): string {
  // A copy, because a slice would keep the whole value in memory.
  return [...value.slice(0, value.indexOf(';'))].join('');
}

/** Checks the value in a reply, and replaces all values by their labels. */
function withLabels(call: Call): Call {
  const command = call.command.map((arg, i) => (i === 2 ? labelOf(arg) : arg));
  const value = replyOf(call);
  if (typeof value !== 'string') return { ...call, command };
  if (value !== valueOf(labelOf(value))) throw new Violation('intact values', describeCall(call));
  return { ...call, command, outcome: { kind: 'reply', value: labelOf(value) } };
}
