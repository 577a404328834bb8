import * as cases from '../../scenarios/cases/follower-commit.ts';
import type { Mutant } from '../mutant.ts';

/** Mistakes about writes that a follower acknowledges before the leader has committed them. */
export const followerCommitMutants: readonly Mutant[] = [
  {
    name: 'follower-commit-leader-reads-stale',
    mistake: 'The leader reads at its commit index, although a follower is ahead.',
    scenario: cases.readsAfterFollowerCommit,
    file: 'libs/raft/raft-core/src/core/leader-reads.ts',
    find: 'const index = this.#replication.readIndex;',
    replace: 'const index = log.commitIndex;',
  },
  {
    name: 'follower-commit-third-reads-stale',
    mistake: "A follower reads at the leader's commit index, although the other one is ahead.",
    scenario: cases.readsAfterFollowerCommit,
    file: 'libs/raft/raft-core/src/core/leader-reads.ts',
    find: 'const { readIndex } = this.#replication;',
    replace: 'const readIndex = this.#state.log.commitIndex;',
  },
  {
    name: 'follower-commit-without-leader-sync',
    mistake: 'A follower takes every entry that the leader has sent for synced there.',
    scenario: cases.followerCommitNeedsLeader,
    file: 'libs/raft/raft-core/src/core/log-receiver.ts',
    find: 'this.#takeOffer(request);',
    replace: 'this.#takeOffer({ ...request, syncedIndex: lastNewIndex });',
  },
  {
    name: 'follower-commit-takeover-does-nothing',
    mistake: 'REPLICAOF NO ONE succeeds on a member that does not know the link yet.',
    scenario: cases.takeoverAfterFollowerCommit,
    file: 'libs/redis/redis-server/src/commands/replication/replicaof.ts',
    find: 'isInvalid || transactions.isRunning',
    replace: 'true',
  },
  {
    name: 'follower-commit-takeover-skips-shard',
    mistake: 'REPLICAOF NO ONE succeeds although one shard goes on following.',
    scenario: cases.takeoverWithLaggingShard,
    file: 'libs/redis/redis-server/src/commands/replication/replicaof.ts',
    find: 'reachReadPoint(context.coordinator)',
    replace: 'Promise.resolve(null)',
  },
  {
    name: 'follower-commit-takeover-needs-no-quorum',
    mistake: 'REPLICAOF NO ONE succeeds on a member that is cut off.',
    scenario: cases.takeoverWithoutQuorum,
    file: 'libs/redis/redis-server/src/commands/replication/replicaof.ts',
    find: 'reachReadPoint(context.coordinator)',
    replace: 'reachReadPoint(context.coordinator).then(() => null)',
  },
  {
    name: 'follower-commit-wait-ignores-far-leader',
    mistake: 'WAIT gives up each question before a far leader can answer it.',
    scenario: cases.waitFarFromLeader,
    file: 'libs/redis/redis-server/src/commands/replication/wait.ts',
    find: 'questions.length >= questionsMax',
    replace: 'true',
  },
];
