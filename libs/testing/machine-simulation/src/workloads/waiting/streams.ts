import { isAcknowledged, violationBy } from '../../clients/call.ts';
import type { Call } from '../../clients/call.ts';
import { ClientGroup } from '../../clients/client-group.ts';
import type { Turn } from '../../clients/client-group.ts';
import { withClient } from '../../clients/simulated-client.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import type { Stage } from '../../stage/stage.ts';
import { running } from '../running.ts';
import type { Workload } from '../workload.ts';
import { entriesOf, positionOf, Stream } from './stream.ts';
import type { Entry } from './stream.ts';
import { drawWait, earliestTimeOutMs } from './waits.ts';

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
        const [after, tag] = [random.chance(0.6) ? '$' : last, String(++tags)];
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
