import { checkExactlyOnce } from '../../checks/exactly-once.ts';
import { isAcknowledged, replyOf, violationBy } from '../../clients/call.ts';
import type { Call, Command } from '../../clients/call.ts';
import { ClientGroup } from '../../clients/client-group.ts';
import type { Turn } from '../../clients/client-group.ts';
import { withClient } from '../../clients/simulated-client.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import type { Stage } from '../../stage/stage.ts';
import { Violation } from '../../violation.ts';
import { running } from '../workload.ts';
import type { Workload } from '../workload.ts';
import { drawWait, earliestTimeOutMs, textsOf } from './waits.ts';

export interface Entry {
  readonly id: string;
  readonly value: string;
}

/** A stream whose entries each have another value. */
class Stream {
  readonly key: string;
  /** The XADD of each value. */
  readonly additions = new Map<string, Call>();
  #values = 0;

  constructor(key: string) {
    this.key = key;
  }

  async add(client: SimulatedClient): Promise<Call> {
    const value = `v${++this.#values}`;
    const call = await client.send(['XADD', this.key, '*', 'field', value]);
    this.additions.set(value, call);
    return call;
  }

  /** Reads the final entries, and compares them with what was added. */
  async readAll(client: SimulatedClient): Promise<readonly Entry[]> {
    const entries = entriesOf(await client.insist(['XRANGE', this.key, '-', '+']));
    const values = entries.map(({ value }) => value);
    checkExactlyOnce(this.additions, values);
    return entries;
  }
}

export function entriesOf(call: Call): Entry[] {
  const texts = textsOf(replyOf(call));
  return texts.flatMap((text, i) =>
    text === 'field' ? [{ id: texts[i - 1] ?? '', value: texts[i + 1] ?? '' }] : [],
  );
}

/** Checks that a read got neighbouring entries. Returns the position of the first one, or null. */
function positionOf(read: Call, all: readonly Entry[]): number | null {
  const entries = entriesOf(read);
  if (entries.length === 0) return null;
  const first = all.findIndex(({ id }) => id === entries[0]?.id);
  if (JSON.stringify(all.slice(first, first + entries.length)) === JSON.stringify(entries))
    return first;
  throw violationBy('streams', 'the stream does not have these entries in a row', read);
}

interface Read {
  readonly call: Call;
  /** An id, or `$`. */
  readonly after: string;
  /** Its COUNT, which is too large to matter and tells it from all other reads. */
  readonly tag: string;
  readonly timesOutAtMs: number;
}

/** Readers that wait with XREAD, from `$` or from their last entry. None may skip an entry. */
export const streams: Workload = {
  name: 'streams',
  weight: 2,
  start(stage) {
    const { random, scheduler } = stage;
    const group = new ClientGroup(stage, 'streams');
    const stream = new Stream(`stream-${random.integer(1, 99)}`);
    const reads: Read[] = [];
    /** By the tag of a read, a time at which it had given `$` its meaning. */
    const begunByMs = new Map<string, number>();
    let tags = 1_000_000;

    // In a quiet stream, a wait lasts long enough to meet a fault.
    const isQuiet = random.chance(0.7);
    const write: Turn = async (client) => {
      if (isQuiet) await group.sleep(random.between(0, stage.plan.longestMs / 2));
      for (const tag of waitingArguments(stage))
        if (!begunByMs.has(tag)) begunByMs.set(tag, scheduler.now);
      await stream.add(client);
    };
    const reader = (): Turn => {
      let last = '$';
      return async (client) => {
        const after = random.chance(0.6) ? '$' : last;
        const tag = String(++tags);
        const { timeoutMs, sending } = drawWait(stage);
        const options = ['COUNT', tag, 'BLOCK', String(timeoutMs)];
        const command = ['XREAD', ...options, 'STREAMS', stream.key, after];
        const call = await client.send(command, sending);
        reads.push({ call, after, tag, timesOutAtMs: earliestTimeOutMs(stage, call, timeoutMs) });
        last = entriesOf(call).at(-1)?.id ?? last;
      };
    };
    for (let left = isQuiet ? 1 : 2; left > 0; left--)
      group.add(write, { slowness: isQuiet ? 0 : 2 });
    for (let left = random.integer(2, 4); left > 0; left--) group.add(reader(), { slowness: 0.2 });

    const check = async (): Promise<void> => {
      const all = await withClient(stage, 'streams-reader', {}, (one) => stream.readAll(one));
      for (const read of reads) checkRead(read, begunByMs.get(read.tag) ?? Infinity, stream, all);
    };
    return running(stage, group, { probe, check });
  },
};

/** No reply tells a client that its wait has begun, so this looks into the members. */
function waitingArguments({ cluster }: Stage): string[] {
  return cluster.processes
    .flatMap(({ server }) => server?.components.coordinator.stateMachine.waiters.list() ?? [])
    .flatMap(({ args }) => args);
}

function checkRead(read: Read, begunByMs: number, stream: Stream, all: readonly Entry[]): void {
  const { call, after, timesOutAtMs } = read;
  if (call.outcome.kind !== 'reply') return;
  const additions = all.map(({ value }) => stream.additions.get(value) as Call);
  const first = positionOf(call, all);
  if (first === null && call.endedMs < timesOutAtMs)
    throw violationBy('time-outs', 'a wait ended early', call);
  const isAdded = (addition: Call, ms: number) => isAcknowledged(addition) && addition.endedMs < ms;
  const start = all.findIndex(({ id }) => id === after) + 1;
  for (const [position, addition] of additions.entries()) {
    const isDue = after === '$' ? addition.sentMs >= begunByMs : position >= start;
    const isOld = after === '$' ? isAdded(addition, call.sentMs) : position < start;
    if (isDue && (first === null ? isAdded(addition, timesOutAtMs) : position < first))
      throw violationBy('streams', 'a read skipped an entry', call, addition);
    if (isOld && position === first)
      throw violationBy('streams', 'a read got an old entry', call, addition);
  }
}

async function probe(client: SimulatedClient, key: string): Promise<void> {
  await client.demand(['XADD', key, '*', 'field', 'value']);
  await client.demand(['XREAD', 'BLOCK', '10', 'STREAMS', key, '$']);
}

const existing = { expected: /^BUSYGROUP / };
const create = (key: string): Command => ['XGROUP', 'CREATE', key, 'group', '0', 'MKSTREAM'];
const read = (key: string, consumer: string, ...options: string[]): Command => {
  return ['XREADGROUP', 'GROUP', 'group', consumer, ...options, 'STREAMS', key, '>'];
};

/** The consumers of a group. Each entry goes to one, and is pending until that one sends XACK. */
export const streamGroups: Workload = {
  name: 'stream-groups',
  start(stage) {
    const group = new ClientGroup(stage, 'stream-groups');
    const consumers = new Consumers(stage);
    const slowness = stage.random.pick([1, 3]);
    group.add(async (client) => void (await consumers.stream.add(client)), { slowness });
    for (let left = stage.random.integer(2, 3); left > 0; left--)
      group.add((client) => consumers.consume(client));
    const check = () => withClient(stage, 'groups-reader', {}, (one) => consumers.check(one));
    return running(stage, group, { probe: probeGroup, check });
  },
};

class Consumers {
  readonly stream: Stream;
  readonly #stage: Stage;
  /** Each read has a consumer name of its own, so the pending list says which one got an entry. */
  readonly #reads = new Map<string, Call>();
  readonly #takers = new Map<string, Call>();
  readonly #acknowledgements = new Map<string, Call>();
  #names = 0;
  #isCreated = false;

  constructor(stage: Stage) {
    this.#stage = stage;
    this.stream = new Stream(`group-${stage.random.integer(1, 99)}`);
  }

  async consume(client: SimulatedClient): Promise<void> {
    const { key } = this.stream;
    if (!this.#isCreated) {
      if (isAcknowledged(await client.send(create(key), existing))) this.#isCreated = true;
      return;
    }
    const { timeoutMs, sending } = drawWait(this.#stage);
    const name = `consumer-${++this.#names}`;
    const command = read(key, name, 'COUNT', '2', 'BLOCK', String(timeoutMs));
    const call = await client.send(command, sending);
    this.#reads.set(name, call);
    for (const { id } of entriesOf(call)) {
      const other = this.#takers.get(id);
      if (other !== undefined) throw violationBy('groups', 'two got one entry', other, call);
      this.#takers.set(id, call);
      if (this.#stage.random.chance(0.3)) continue;
      const acknowledgement = await client.send(['XACK', key, 'group', id]);
      this.#acknowledgements.set(id, acknowledgement);
      if (replyOf(acknowledgement) === 0)
        throw violationBy('groups', 'an entry was not pending', call, acknowledgement);
    }
  }

  async check(client: SimulatedClient): Promise<void> {
    const { key } = this.stream;
    await client.insist(create(key), existing);
    const all = await this.stream.readAll(client);
    await client.insist(read(key, 'last'));
    const pending = await client.insist(['XPENDING', key, 'group', '-', '+', '1000000']);
    const owners = new Map(replyOf(pending) as [id: string, consumer: string][]);
    for (const call of this.#reads.values()) positionOf(call, all);
    for (const { id } of all) this.#checkEntry(id, owners.get(id));
  }

  #checkEntry(id: string, owner: string | undefined): void {
    const acknowledgement = this.#acknowledgements.get(id);
    if (owner === undefined) {
      if (acknowledgement !== undefined && acknowledgement.outcome.kind !== 'refused') return;
      throw new Violation('groups', `${id} is neither pending nor acknowledged`);
    }
    if (acknowledgement !== undefined && isAcknowledged(acknowledgement))
      throw violationBy('groups', 'an acknowledged entry is pending', acknowledgement);
    const taker = this.#takers.get(id);
    const call = this.#reads.get(owner);
    if (taker !== undefined && taker !== call)
      throw violationBy('groups', `${id} is pending for ${owner}`, taker);
    if (taker === undefined && call !== undefined && call.outcome.kind !== 'unknown')
      throw violationBy('groups', `${id} is pending for a read that did not get it`, call);
  }
}

async function probeGroup(client: SimulatedClient, key: string): Promise<void> {
  await client.demand(create(key));
  await client.demand(read(key, 'probe', 'BLOCK', '10'));
}
