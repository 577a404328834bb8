import { MemoryPressure } from '../../pressure/memory-pressure.ts';
import type { PressurePlan } from '../../pressure/pressure-plan.ts';
import type { Scenario } from '../run-scenario.ts';

const cache: PressurePlan = {
  limit: 'memory',
  roomsBytes: [2_000_000, 1_500_000],
  policy: 'allkeys-lru',
  databases: [0],
  smallKeys: 0,
  valueBytes: [60_000],
  volatileShare: 0,
  hasFeed: false,
  stalled: [],
  faults: [],
};

function withSmallFollower(plan: Partial<PressurePlan>): Scenario {
  return {
    play: (stage, { follower }) =>
      new MemoryPressure(stage, { ...cache, ...plan }, follower.machine).run(),
  };
}

/** A cache whose heap is full finds its few large values among many small keys. */
export const fewLargeValues = withSmallFollower({ limit: 'heap', smallKeys: 2_000 });

/** Clients that stop reading at a follower lose their connections, and cost others nothing. */
export const stalledAtFollower = withSmallFollower({ stalled: ['readers', 'subscribers'] });

/** A feed that fills a follower is trimmed, and no write is refused for it. */
export const feedFillsFollower = withSmallFollower({ policy: 'noeviction', hasFeed: true });
