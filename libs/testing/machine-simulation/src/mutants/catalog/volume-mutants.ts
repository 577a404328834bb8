import * as stories from '../../scenarios/stories/restored-volumes.ts';
import type { Mutant } from '../mutant.ts';

const core = 'libs/raft/raft-core/src/core';
const health = 'libs/node/admin-api/src/health';

/** Mistakes about volumes that are restored from snapshots, or that are missing for a while. */
export const volumeMutants: readonly Mutant[] = [
  {
    name: 'volumes-nobody-greets',
    mistake: 'A member tells what it knows only when it campaigns.',
    scenario: stories.snapshotsStartTogether,
    file: `${core}/raft-core.ts`,
    find: 'this.#greetings.tick();',
    replace: 'void 0;',
  },
  {
    name: 'volumes-standby-is-silent',
    mistake: 'A standby keeps to itself that the voters are old copies.',
    scenario: stories.standbyKnowsBetter,
    file: `${core}/raft-core.ts`,
    find: 'if (state.leader === null || this.#election.isLeaderSilent)',
    replace: "if (state.leader === null && state.role !== 'learner')",
  },
  {
    name: 'volumes-known-commit-ignored',
    mistake: 'Old copies elect a leader that lacks what a peer has committed.',
    scenario: stories.copiesLackTheLastWrites,
    file: `${core}/election.ts`,
    find: 'if (this.#knownCommit === null) return false;',
    replace: 'return false;',
  },
  {
    name: 'volumes-commit-index-not-stored',
    mistake: 'A member forgets that its last write was committed.',
    scenario: stories.copiesLackTheLastWrites,
    file: `${core}/raft-core.ts`,
    find: 'this.#commitRecord.tick();',
    replace: '',
  },
  {
    name: 'volumes-fork-unnoticed',
    mistake: 'A full sync replaces the only copy of acknowledged writes.',
    scenario: stories.intactMemberStartsLast,
    file: `${core}/directories/directory-checks.ts`,
    find: "if (index !== null) return { type: 'fork', index };",
    replace: '',
  },
  {
    name: 'volumes-only-terms-compared',
    mistake: 'A fork goes unnoticed if both histories have the same terms.',
    scenario: stories.intactShardsStartLast,
    file: `${core}/directories/directory-keeper.ts`,
    find: 'const id = 1 + Math.floor(random.next() * 2 ** 48);',
    replace: 'const id = 1;',
  },
  {
    name: 'volumes-forked-member-takes-commands',
    mistake: 'A member goes on taking commands although the leader contradicts its history.',
    scenario: stories.intactMemberStartsLast,
    file: 'libs/cluster/membership/src/lifecycle/member-state.ts',
    find: " || state.data === 'forked'",
    replace: '',
  },
  {
    name: 'volumes-doctor-misses-lost-quorum',
    mistake: 'The doctor names no way out for two old copies.',
    scenario: stories.oldCopiesBesideTheLeader,
    file: `${health}/lost-data-rules.ts`,
    find: 'if (rebuild) return rebuild.obstacle === null;',
    replace: 'if (rebuild) return false;',
  },
  {
    name: 'volumes-former-taken-for-empty',
    mistake: 'The doctor advises a recovery that loses the writes beneath the mounts.',
    scenario: stories.rebootsWithoutMounts,
    file: `${health}/cluster-view.ts`,
    find: "hasLog(one) ? 'former_directory' : 'empty_directory'",
    replace: "'empty_directory'",
  },
  {
    name: 'volumes-doctor-hides-later-directory',
    mistake: 'The same advice with shards.',
    scenario: stories.shardsRebootWithoutMounts,
    file: `${health}/lost-data-rules.ts`,
    find: 'if (former.length > 0) {',
    replace: 'if (false) {',
  },
  {
    name: 'volumes-demoted-at-once',
    mistake: 'A voter loses its vote before its new directory has caught up.',
    scenario: stories.volumeReturnsDuringFullSync,
    file: `${core}/directories/directory-keeper.ts`,
    find: 'lost.filter((id) => this.#hasReplacementCaughtUp(id))',
    replace: 'lost',
  },
  {
    name: 'volumes-caught-up-too-early',
    mistake: 'The full sync of a shard counts as done when it has begun.',
    scenario: stories.volumeOfShardsReturns,
    file: `${core}/directories/directory-keeper.ts`,
    find: 'if (!progress || progress.matchIndex < heldIndex) return false;',
    replace: 'if (progress) return true;',
  },
  {
    name: 'volumes-swapped-unnoticed',
    mistake: 'A member starts empty on the volume of another.',
    scenario: stories.volumesAreSwapped,
    file: 'libs/node/data-directory/src/settling/settle-data.ts',
    find: 'await checkOwnVolume(configuration, siblings, disk, logger);',
    replace: '',
  },
];
