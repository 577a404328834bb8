import { checkExactlyOnce } from '../../checks/exactly-once.ts';
import { isAcknowledged, replyOf, violationBy } from '../../clients/call.ts';
import type { Call, Command } from '../../clients/call.ts';
import { ClientGroup } from '../../clients/client-group.ts';
import type { Turn } from '../../clients/client-group.ts';
import { withClient } from '../../clients/simulated-client.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import { running } from '../workload.ts';
import { entriesOf } from '../waiting/streams.ts';
import type { Entry } from '../waiting/streams.ts';
import type { Workload } from '../workload.ts';
import { Preparation } from './preparation.ts';

const name = 'idempotent-producers';

/** XCFGSET needs a stream. With its highest limits, the stream forgets no message in a run. */
const preparationOf = (key: string): Command[] => [
  ['XADD', key, '*', 'stream', 'created'],
  ['XCFGSET', key, 'IDMP-DURATION', '86400', 'IDMP-MAXSIZE', '10000'],
];

/** Producers repeat each XADD until it is acknowledged. Each message becomes exactly one entry. */
export const idempotentProducers: Workload = {
  name,
  start(stage) {
    const { random } = stage;
    const group = new ClientGroup(stage, name);
    const key = `${name}:${random.below(100)}`;
    const preparation = new Preparation(preparationOf);
    /** All XADDs of each message. */
    const attempts = new Map<string, Call[]>();

    const producer = (id: string): Turn => {
      const isAutomatic = random.chance(0.3);
      let acknowledged = 0;
      return async (client) => {
        if (!(await preparation.ensure(client, [key]))) return;
        // The repetition of an old message asks what the stream remembers after a restart.
        const number = random.chance(0.25) ? random.integer(0, acknowledged) : acknowledged;
        const message = `${id}/${number}`;
        const earlier = attempts.get(message) ?? [];
        if (earlier.at(-1)?.outcome.kind === 'unknown') stage.reached('a producer retries XADD');
        const identity = isAutomatic ? ['IDMPAUTO', id] : ['IDMP', id, String(number)];
        const call = await client.send(['XADD', key, ...identity, '*', 'field', message]);
        attempts.set(message, [...earlier, call]);
        if (number === acknowledged && isAcknowledged(call)) acknowledged++;
      };
    };
    for (let left = random.integer(2, 4); left > 0; left--) group.add(producer(`p${left}`));

    const check = () =>
      withClient(stage, `${name}-reader`, {}, async (client) => {
        checkEntries(attempts, entriesOf(await client.insist(['XRANGE', key, '-', '+'])));
      });
    return running(stage, group, { probe, check });
  },
};

function checkEntries(attempts: ReadonlyMap<string, Call[]>, entries: readonly Entry[]): void {
  const writes = new Map([...attempts].map(([message, calls]) => [message, surestOf(calls)]));
  const messages = entries.map(({ value }) => value);
  checkExactlyOnce(writes, messages);
  for (const { id, value } of entries) {
    const wrong = attempts
      .get(value)
      ?.find((call) => call.outcome.kind === 'reply' && replyOf(call) !== id);
    if (wrong !== undefined) throw violationBy('streams', `the entry has the id ${id}`, wrong);
  }
}

/** The attempt that says most about whether its message has become an entry. */
function surestOf(calls: readonly Call[]): Call {
  const unknown = calls.find(({ outcome }) => outcome.kind === 'unknown');
  return calls.find(isAcknowledged) ?? unknown ?? (calls[0] as Call);
}

async function probe(client: SimulatedClient, key: string): Promise<void> {
  await client.demand(['XADD', key, 'IDMP', 'probe', '1', '*', 'field', 'value']);
}
