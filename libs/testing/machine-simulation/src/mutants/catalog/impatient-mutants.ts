import * as impatient from '../../scenarios/cases/impatient-clients.ts';
import type { Mutant } from '../mutant.ts';

const session = 'libs/redis/redis-server/src/session';
const shards = 'libs/redis/redis-shards/src';

/** Mistakes that make a client repeat a write, or that lose the last commands of a connection. */
export const impatientMutants: readonly Mutant[] = [
  {
    name: 'impatient-held-input-waits-anew',
    mistake: 'The commands behind a time-out begin a wait of their own.',
    scenario: impatient.longPipeline,
    file: `${session}/admission.ts`,
    find: 'refusal ??= pipeline.refusalOf(command);',
    replace: '',
  },
  {
    name: 'impatient-behind-lane-waits-anew',
    mistake: 'The calls behind the time-out of a lane begin a wait of their own.',
    scenario: impatient.pipelinesAcrossShards,
    file: `${shards}/forwarding/lane-channel.ts`,
    find: 'own.stranding.isTimeOut(reply, behindMs)',
    replace: 'false',
  },
  {
    name: 'impatient-silence-not-counted',
    mistake: 'The time-out of a forwarded call begins when its member is found to be lost.',
    scenario: impatient.silentShard,
    file: `${shards}/forwarding/stranding.ts`,
    find: 'call.hasWaited ? nowMs : sinceMs',
    replace: 'nowMs',
  },
  {
    name: 'impatient-no-second-member',
    mistake: 'A call whose member has been silent gets no time at the next one.',
    scenario: impatient.silentMember,
    file: `${shards}/forwarding/stranding.ts`,
    find: 'call.hasWaited ? nowMs : sinceMs',
    replace: '-Infinity',
  },
  {
    name: 'impatient-write-kept',
    mistake: 'A write of a client that has left goes to the next leader.',
    scenario: impatient.abandonedWrite,
    file: 'libs/redis/coordinator/src/leader-changes.ts',
    find: 'if (consensus.leader === null) withdrawAbandoned(components);',
    replace: '',
  },
  {
    name: 'impatient-proxy-not-told',
    mistake: 'A proxy does not learn that its client has left.',
    scenario: impatient.abandonedInOtherShard,
    file: `${shards}/forwarding/lane-channel.ts`,
    find: 'this.own.tell(this.origin);',
    replace: '',
  },
  {
    name: 'impatient-lane-not-told',
    mistake: 'A lane does not learn that one of its clients has left.',
    scenario: impatient.abandonedInOtherShard,
    file: `${shards}/forwarding/lane-channel.ts`,
    find: 'if (this.inLane.length > 0) this.lane?.name(this);',
    replace: '',
  },
  {
    name: 'impatient-input-dropped',
    mistake: 'A session ends with its unrun input when a reply cannot be sent.',
    scenario: impatient.closedWhileLent,
    file: 'libs/redis/redis-server/src/connection/socket-connection.ts',
    find: 'if (this.#isEnding) return this.destroy();',
    replace: 'return this.destroy();',
  },
];
