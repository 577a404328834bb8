import { replyOf, violationBy } from '../../clients/call.ts';
import { ClientGroup } from '../../clients/client-group.ts';
import type { Turn } from '../../clients/client-group.ts';
import { demanded, withClient } from '../../clients/simulated-client.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import { phaseOf } from '../../operator/resharding.ts';
import type { Stage } from '../../stage/stage.ts';
import { eventually } from '../../stage/waiting.ts';
import { Violation } from '../../violation.ts';
import { running } from '../workload.ts';
import type { Workload } from '../workload.ts';
import { Copies } from './copies.ts';
import { Groups } from './groups.ts';
import { Readers } from './readers.ts';
import { idIn, mayBeTrimmed, recordsOf, replay, trimmedAt } from './records.ts';
import { everything, TwinFeeds } from './twin-feeds.ts';
import type { FeedHistory } from './twin-feeds.ts';
import { Writers } from './writers.ts';

/** An entry deletes only so many overdue keys, so a record may come after its key is hidden. */
const expiryLagMs = 10_000;
const archivePauseMs = 2_000;

interface Archivist {
  /** Resolves when the archive has all records that exist now. */
  catchUp(): Promise<void>;
  stop(): Promise<void>;
}

/** Each change has one record, and readers, groups and copies miss none without being told. */
export const feeds: Workload = {
  name: 'feeds',
  weight: 2,
  start(stage) {
    const { random } = stage;
    const clients = new ClientGroup(stage, 'feeds');
    const twins = new TwinFeeds(stage);
    const writers = new Writers(stage);
    const readers = new Readers(stage);
    const copies = new Copies(stage);
    const groups = new Groups(stage, random.pick(writers.keys));
    const add = (count: number, slowness: number, newTurn: () => Turn): void => {
      for (const turn of Array.from({ length: count }, newTurn)) {
        const guarded: Turn = async (client) => {
          if (await twins.ensure(client)) await turn(client);
        };
        clients.add(guarded, { slowness });
      }
    };
    // With slow writers, a wait lasts long enough to meet a fault.
    add(3, random.pick([0.5, 1, 6]), () => (client) => writers.write(client));
    add(3, 1, () => readers.follower());
    add(1, 2, () => (client) => readers.tryFloor(client));
    add(2, 1, () => (client) => groups.consume(client));
    add(1, 4, () => (client) => copies.take(client));
    const archivist = stage.plan.resharding === null ? null : keepArchive(stage, twins);

    const check = () =>
      withClient(stage, 'feeds-reader', {}, async (client) => {
        await archivist?.stop();
        const history = await finalHistory(stage, client, twins, writers.keys);
        writers.check(history.complete);
        readers.check(history, writers);
        copies.check(history);
        await groups.check(client, twins);
      });
    return running(stage, clients, {
      probe: (client, key) => probe(stage, client, key, twins),
      async stop() {
        await clients.stop();
        // Next, the run may suspend all machines until emptied shards have dropped their records.
        await archivist?.catchUp();
      },
      check,
    });
  },
};

/**
 * The checks need every record, and a retired shard keeps its own for only two minutes. So this
 * reader has no mishaps and no long pauses.
 */
function keepArchive(stage: Stage, twins: TwinFeeds): Archivist {
  const { scheduler } = stage;
  let isStopped = false;
  let completeUntilMs = -Infinity;
  const options = { patienceMs: stage.plan.requestTimeoutMs };
  const reading = withClient(stage, 'feeds-archivist', options, async (client) => {
    while (!isStopped) {
      const askedMs = scheduler.now;
      if (await twins.archive(client)) completeUntilMs = askedMs;
      else client.close();
      await scheduler.sleep(archivePauseMs);
    }
  }).catch((error: unknown) => scheduler.abort(error));
  return {
    catchUp() {
      const wantedMs = scheduler.now;
      return eventually(stage, () => (completeUntilMs < wantedMs ? 'the archive lags' : null));
    },
    stop() {
      isStopped = true;
      return reading;
    },
  };
}

/** Reads the feeds until their records give the data. Keys may still expire meanwhile. */
async function finalHistory(
  { scheduler }: Stage,
  client: SimulatedClient,
  twins: TwinFeeds,
  keys: readonly string[],
): Promise<FeedHistory> {
  for (const endMs = scheduler.now + expiryLagMs; ; await scheduler.sleep(500)) {
    const reads = [];
    for (const key of keys) reads.push(await client.insist(['GET', key]));
    const history = await twins.history(client);
    const data = replay(history.complete);
    const valueOf = (key = '') => data.get(key)?.value ?? null;
    const other = reads.find((read) => replyOf(read) !== valueOf(read.command[1]));
    if (other === undefined) return history;
    if (scheduler.now > endMs)
      throw violationBy('feeds', `the records give ${valueOf(other.command[1])}`, other);
  }
}

async function probe(
  stage: Stage,
  client: SimulatedClient,
  key: string,
  twins: TwinFeeds,
): Promise<void> {
  if (!(await twins.ensure(client))) {
    if (phaseOf(stage) === 'retiring') return;
    throw new Violation('liveness', 'FEED CREATE has failed');
  }
  const info = await client.send(['FEED', 'INFO', everything]);
  demanded(info);
  await client.demand(['SET', key, 'value']);
  const start = [`__feed__:${everything}`, idIn(info, 'position') ?? ''];
  const read = await client.send(['XREAD', 'BLOCK', '0', 'STREAMS', ...start], mayBeTrimmed);
  demanded(read);
  if (trimmedAt(read) !== null || recordsOf(read).some((record) => record.key === key)) return;
  throw violationBy('feeds', `the record of ${key} is missing`, read);
}
