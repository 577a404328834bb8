import type { SeededRandom } from '@kiwi/kernel/testing';
import { drawAges } from '../plan/ages.ts';
import { Callers } from './callers.ts';
import * as changes from './changes.ts';
import { backUp, recover, restore } from './disasters.ts';
import { replicaFaults } from './faults.ts';
import type { Service } from './service/service.ts';
import { defaultSetup } from './service/setup.ts';
import type { Setup } from './service/setup.ts';

/** Inflicts some faults during the work, and resolves when the service has settled after both. */
type Troubled = <T>(work: Promise<T>) => Promise<T>;

interface Episode {
  readonly name: string;
  readonly membersMin?: number;
  readonly exercise: (service: Service, troubled: Troubled) => Promise<void>;
}

const episodes: readonly Episode[] = [
  { name: 'everyday', exercise: ({ scheduler }, troubled) => troubled(scheduler.sleep(1000)) },
  { name: 'upgrade', exercise: (it, troubled) => troubled(changes.upgrade(it)) },
  { name: 'new member', exercise: (it, troubled) => troubled(changes.grow(it)) },
  { name: 'removal', membersMin: 2, exercise: (it, troubled) => troubled(changes.shrink(it)) },
  {
    name: 'lost disk',
    membersMin: 3,
    exercise: (it, troubled) => troubled(changes.replaceDisk(it)),
  },
  {
    name: 'new addresses',
    exercise(service, troubled) {
      const { random, members } = service;
      const moved = random.shuffled(members).slice(random.pick([0, -1, -2]));
      return troubled(changes.move(service, moved, random.chance(0.3)));
    },
  },
  {
    name: 'divergence',
    membersMin: 3,
    async exercise(service, troubled) {
      const { random, setup, cast } = service;
      // A leader's snapshot could give its state a majority before the next comparison.
      const hasSnapshots = setup.snapshotLogBytes < defaultSetup.snapshotLogBytes;
      const member = random.pick(cast.slice(hasSnapshots ? 1 : 0));
      const drifted = changes.drift(service, [member]);
      await (hasSnapshots ? drifted : troubled(drifted));
      await changes.untilOutvoted(service, member);
      await troubled(changes.rebuild(service, member));
    },
  },
  {
    name: 'restore',
    exercise: async (it, troubled) =>
      restore(it, await troubled(backUp(it, it.random.pick(it.members)))),
  },
  { name: 'recovery', membersMin: 2, exercise: (it) => recover(it, it.random.pick(it.members)) },
];

export function drawSetup(random: SeededRandom): Setup {
  return {
    members: random.pick([1, 2, 3, 3, 3, 3, 3, 3, 3, 5]),
    isOnDisk: random.chance(0.4),
    electionTimeoutMs: random.pick([500, 1000, 1000]),
    timeoutMs: random.pick([700, 3000]),
    snapshotLogBytes: random.pick([600, 2000, defaultSetup.snapshotLogBytes]),
    ages: drawAges(random.fork(), 2_000),
  };
}

/** Some episodes in the life of a service, while its callers work. */
export async function live(service: Service): Promise<void> {
  const { random, scheduler, history } = service;
  const callers = new Callers(service);
  const strike = async (): Promise<void> => {
    await scheduler.sleep(random.exponential(random.pick([10, 200, 800])));
    callers.stir();
    await scheduler.sleep(random.exponential(3));
    const fault = random.pick(replicaFaults);
    service.reached(`fault ${fault.name}`);
    await fault.inflict(service);
  };
  const troubled: Troubled = async (work) => {
    const [result] = await Promise.all([
      work,
      ...Array.from({ length: random.integer(1, 3) }, strike),
    ]);
    // Delayed packets and suspended members outlast their faults.
    for (const member of service.members) {
      if (member.quirk === null) await changes.insist(service, member, (it) => history.submit(it));
    }
    await service.settled();
    return result;
  };
  for (let left = random.pick([1, 2, 2, 3]); left > 0; left--) {
    const { length } = service.members;
    const { name, exercise } = random.pick(
      episodes.filter(({ membersMin = 1 }) => length >= membersMin),
    );
    service.note('episode', name);
    service.reached(name);
    await exercise(service, troubled);
  }
  callers.stop();
  for (const member of service.members)
    await changes.insist(service, member, (it) => history.submit(it));
  for (const member of service.members)
    await changes.insist(service, member, (it) => history.check(it));
  await callers.untilWatchesAreCurrent();
}
