import * as cases from '../../scenarios/cases/upgrades.ts';
import type { Mutant } from '../mutant.ts';

const features = 'libs/redis/coordinator/src/cluster/log-features.ts';

/** Mistakes about upgrades that the operator finalizes. */
export const upgradeMutants: readonly Mutant[] = [
  {
    name: 'upgrade-ignores-own-hold',
    mistake: 'A leader enables the features that it holds itself.',
    scenario: cases.oneMachineHolds,
    file: features,
    find: 'isFinalizing || hold?.isManual !== true',
    replace: 'true',
  },
  {
    name: 'upgrade-ignores-other-holds',
    mistake: 'A leader enables the features that a follower holds.',
    scenario: cases.oneMachineHolds,
    file: features,
    find: '(isFinalizing && hold?.heldBy(id)',
    replace: '(hold?.heldBy(id)',
  },
  {
    name: 'upgrade-is-final-in-new-shard',
    mistake: 'A new shard begins with an entry that the previous release cannot read.',
    scenario: cases.newShardIsHeld,
    file: features,
    find: 'this.#host.hold?.isFirstGroup() === true',
    replace: 'true',
  },
  {
    name: 'upgrade-is-held-in-new-cluster',
    mistake: 'A new cluster lacks the features of its release.',
    scenario: cases.newClusterIsNotHeld,
    file: features,
    find: 'this.#host.hold?.isFirstGroup() === true',
    replace: 'false',
  },
  {
    name: 'upgrade-stays-half-final',
    mistake: 'A shard goes on holding after shard 0 has finalized.',
    scenario: cases.finalizingIsInterrupted,
    file: features,
    find: 'this.#host.hold?.isLifted() === true',
    replace: 'false',
  },
];
