import * as checkpoints from '../../scenarios/cases/checkpoints.ts';
import * as writes from '../../scenarios/cases/writes.ts';
import type { Mutant } from '../mutant.ts';

const features = 'libs/redis/coordinator/src/cluster/log-features.ts';
const intake = 'libs/redis/coordinator/src/lanes/leader-intake.ts';
const timeOuts = 'libs/redis/coordinator/src/blocking/time-outs.ts';
const batches = 'libs/redis/coordinator/src/batching/open-batches.ts';
const reads = 'libs/redis/coordinator/src/lanes/read-lane.ts';

/** Mistakes of sessions, and of batches that a node sends again. */
export const sessionMutants: readonly Mutant[] = [
  {
    name: 'features-forgotten',
    mistake: 'A restarted node refuses scripts while a member is dead.',
    scenario: writes.restartWithoutMember,
    file: features,
    find: '!newLogFeatures.includes(feature) || this.#host.isEnabled(feature)',
    replace: 'false',
  },
  {
    name: 'stuck-follower',
    mistake: 'A leader waits for a batch that an entry of an earlier term has brought.',
    scenario: writes.refusedBatchIsCommitted,
    file: intake,
    find: 'this.#applied.lastSequence(batch.node, batch.incarnation)',
    replace: '0',
  },
  {
    name: 'batch-applied-twice',
    mistake: 'The other nodes apply a batch again that its node has sent twice.',
    scenario: writes.resentBatch,
    file: 'libs/data/state-machine/src/entry-runner.ts',
    find: "if (verdict === 'next') {",
    replace: "if (verdict === 'next' || (verdict === 'duplicate' && own === null)) {",
  },
  {
    name: 'origins-not-restored',
    mistake: 'A node forgets the last batch of each node when it loads a checkpoint.',
    scenario: checkpoints.clientsInCheckpoint,
    file: 'libs/data/state-machine/src/save-and-load.ts',
    find: 'machine.origins.replaceWith(state.origins)',
    replace: 'undefined',
  },
  {
    name: 'watches-not-restored',
    mistake: 'A node forgets the watched keys when it loads a checkpoint.',
    scenario: checkpoints.clientsInCheckpoint,
    file: 'libs/data/state-machine/src/save-and-load.ts',
    find: 'machine.watches.replaceWith(state.watches)',
    replace: 'machine.watches.replaceWith([])',
  },
  {
    name: 'sent-write-refused',
    mistake: 'A write that times out after it was sent is reported as not executed.',
    scenario: writes.lateCommit,
    file: timeOuts,
    find: 'mayTakeEffect ? outcomeUnknown : refusal',
    replace: 'refusal',
  },
  {
    name: 'refused-write-kept',
    mistake: 'A write that times out before it was sent stays in its batch.',
    scenario: writes.writeWithoutLeader,
    file: timeOuts,
    find: 'if (wasSent) batch.operations[position] = unheard(operation);',
    replace: 'if (true) batch.operations[position] = unheard(operation);',
  },
  {
    name: 'skipped-write-refused',
    mistake: 'A write that took effect through a snapshot is reported as not executed.',
    scenario: writes.writeInSnapshot,
    file: timeOuts,
    find: "operation.kind === 'write' ? lost : tooSlow",
    replace: 'tooSlow',
  },
  {
    name: 'read-overtakes-write',
    mistake: 'A read does not wait for the earlier writes of its connection.',
    scenario: writes.readAfterWrite,
    file: batches,
    find: 'this.reads.add(batch.operations, batch.formedMs, this.writes.last);',
    replace: 'this.reads.add(batch.operations, batch.formedMs, null);',
  },
  {
    name: 'write-overtakes-read',
    mistake: 'A batch does not answer the reads before it first.',
    scenario: writes.readBeforeWrite,
    file: 'libs/redis/coordinator/src/own-batches.ts',
    find: 'reads.runBefore(batch.readsBefore);',
    replace: '',
  },
  {
    name: 'read-without-read-point',
    mistake: 'A read that got no read index is answered from the state of its node.',
    scenario: writes.readWhileCutOff,
    file: reads,
    find: 'if (this.#waiting.length > 0) this.#ask(this.#lastId, true);',
    replace: 'this.#readyThrough = this.#lastId;\nthis.drain();',
  },
  {
    name: 'cluster-port-lists-all',
    mistake: 'The port for cluster clients shows the keys of all shards.',
    scenario: writes.keysOfShards,
    file: 'libs/redis/redis-server/src/session/session.ts',
    find: "return this.portKind === 'cluster' ? 'redirect' : 'proxy';",
    replace: "return 'proxy';",
  },
];
