import { isAcknowledged, replyOf, violationBy } from '../../clients/call.ts';
import type { Call, Command } from '../../clients/call.ts';
import { ClientGroup } from '../../clients/client-group.ts';
import { withClient } from '../../clients/simulated-client.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import type { Stage } from '../../stage/stage.ts';
import { running } from '../workload.ts';
import type { Workload } from '../workload.ts';

/** More than one entry deletes, so some are still there when the log's clock is set back. */
const crowdSize = 1_200;
/** A read looks at this many of them. */
const sampleSize = 20;
const ttlMs = 500;
/** docs/operating/operations.md promises this precision once the clocks are right. */
const latenessMaxMs = 1_000;

/** The commands for many keys, or for many fields of a hash, with one deadline. */
interface Crowd {
  readonly write: Command;
  readonly read: Command;
}

/**
 * Many keys or fields become due at once when a clock jumps ahead. None returns when it is set
 * back, and new ones then expire in time.
 */
export const massExpiry: Workload = {
  name: 'mass-expiry',
  suits: ({ hasWrongClocks }) => hasWrongClocks,
  start(stage) {
    const { random, plan } = stage;
    const group = new ClientGroup(stage, 'mass-expiry');
    const histories: Call[][] = [];
    const addWatcher = (areFields: boolean): void => {
      let crowd: Crowd | null = null;
      let looks: Call[] = [];
      group.add(
        async (client) => {
          if (crowd === null) {
            histories.push((looks = []));
            const lifeMs = Math.ceil(random.between(0.2, 3) * plan.troubleMs);
            const next = crowdOf(`crowd-${histories.length}`, areFields, lifeMs);
            if (isAcknowledged(await client.send(next.write))) crowd = next;
            return;
          }
          const call = await client.send(crowd.read);
          if (call.outcome.kind === 'reply') looks.push(call);
          if (looks.filter((look) => aliveIn(look) === 0).length > 12) crowd = null;
        },
        { slowness: 2 },
      );
    };
    for (const areFields of [false, true]) addWatcher(areFields);

    const check = async (): Promise<void> => {
      for (const looks of histories) checkNoneReturns(looks);
      await withClient(stage, 'mass-expiry-timer', {}, (client) => checkInTime(stage, client));
    };
    return running(stage, group, { probe: () => Promise.resolve(), check });
  },
};

function crowdOf(name: string, areFields: boolean, lifeMs: number): Crowd {
  const names = Array.from({ length: crowdSize }, (_, i) => `{${name}}${i}`);
  const sample = names.filter((_, i) => i % (crowdSize / sampleSize) === 0);
  const life = String(lifeMs);
  if (!areFields) {
    const script = "for _, key in ipairs(KEYS) do redis.call('SET', key, 1, 'PX', ARGV[1]) end";
    return {
      write: ['EVAL', script, String(crowdSize), ...names, life],
      read: ['MGET', ...sample],
    };
  }
  const fields = ['FIELDS', String(crowdSize), ...names.flatMap((field) => [field, '1'])];
  return { write: ['HSETEX', name, 'PX', life, ...fields], read: ['HMGET', name, ...sample] };
}

function aliveIn(look: Call): number {
  return (replyOf(look) as unknown[]).filter((value) => value !== null).length;
}

/** One client has made the calls, each after the one before. */
function checkNoneReturns(looks: readonly Call[]): void {
  looks.reduce<Call | null>((before, look) => {
    if (before === null || aliveIn(look) <= aliveIn(before)) return look;
    throw violationBy('expiry', 'expired keys or fields returned', before, look);
  }, null);
}

async function checkInTime({ random, scheduler }: Stage, client: SimulatedClient): Promise<void> {
  // The members notice within this time that their clocks are right again.
  await scheduler.sleep(1_300);
  const crowd = crowdOf('last-crowd', random.chance(0.5), ttlMs);
  const write = await client.insist(crowd.write);
  const early = await client.insist(crowd.read);
  if (early.endedMs < write.sentMs + ttlMs - 2 && aliveIn(early) < sampleSize) {
    throw violationBy('expiry', 'keys or fields expired early', write, early);
  }
  await scheduler.sleep(ttlMs + latenessMaxMs);
  const late = await client.insist(crowd.read);
  if (aliveIn(late) > 0) throw violationBy('expiry', 'keys or fields expire late', write, late);
}
