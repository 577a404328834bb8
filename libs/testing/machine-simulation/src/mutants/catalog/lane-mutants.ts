import * as lanes from '../../scenarios/cases/lanes.ts';
import type { Mutant } from '../mutant.ts';

const channel = 'libs/redis/redis-shards/src/forwarding/lane-channel.ts';
const lane = 'libs/redis/redis-shards/src/lanes/shared-lane.ts';
const lanesOfProcess = 'libs/redis/redis-shards/src/lanes/shared-lanes.ts';

/** Mistakes of the lanes that clients share between the shards of a machine. */
export const laneMutants: readonly Mutant[] = [
  {
    name: 'lane-overtaken',
    mistake: "A call takes the client's own proxy while an earlier one is in a lane.",
    scenario: lanes.readsBesideWrites,
    file: channel,
    find: 'if (this.inLane.length > 0) this.behind.push(call);',
    replace: 'if (false) this.behind.push(call);',
  },
  {
    name: 'lane-mixes-kinds',
    mistake: 'Reads and writes share a lane, so a read waits for the fsync of another client.',
    scenario: lanes.readsBesideWrites,
    file: lanesOfProcess,
    find: '`${shard} ${carriesReads} ${opening}`',
    replace: '`${shard} ${opening}`',
  },
  {
    name: 'lane-ignores-state',
    mistake: 'Clients share a lane whatever their database and user are.',
    scenario: lanes.twoDatabases,
    file: lanesOfProcess,
    find: '`${shard} ${carriesReads} ${opening}`',
    replace: '`${shard} ${carriesReads}`',
  },
  {
    name: 'lane-hides-origin',
    mistake: 'SLOWLOG gives all calls of a lane to the client that has sent the last.',
    scenario: lanes.slowCallsOfALane,
    file: 'libs/redis/redis-shards/src/proxy/lane-origins.ts',
    find: 'return this.origins[this.calls.lastIndexOf(args)] ?? this.present;',
    replace: 'return this.present;',
  },
  {
    name: 'lane-without-limit',
    mistake: 'A lane brings a client any amount of replies, whether or not it reads them.',
    scenario: lanes.slowReaderOfALane,
    file: lane,
    find: 'if (bytes <= laneReplyBytesMax || !this.carriesReads) return;',
    replace: 'return;',
  },
  {
    name: 'lane-drops-reads',
    mistake: 'The reads of a lane that has ended are not sent again.',
    scenario: lanes.slowReaderOfALane,
    file: channel,
    find: 'this.behind = [...calls, ...this.behind];',
    replace: 'this.behind = [...this.behind];',
  },
  {
    name: 'lane-repeats-writes',
    mistake: 'The writes of a broken lane are sent again.',
    scenario: lanes.laneDiesWithWrite,
    file: lane,
    find: 'client.lost(isOrderly ? null : this.proxy);',
    replace: 'client.lost(null);',
  },
  {
    name: 'lane-lost-without-fence',
    mistake: 'No fence stops the writes of a broken lane.',
    scenario: lanes.lostLaneHoldsWrite,
    file: channel,
    find: 'this.own.lostWrites.add(proxy);\n      for (const call of calls) {',
    replace: 'for (const call of calls) {',
  },
  {
    name: 'lane-late-without-fence',
    mistake: 'No fence stops a write that has timed out in a lane.',
    scenario: lanes.laneHoldsLateWrite,
    file: channel,
    find: 'this.own.lostWrites.add(proxy);\n    this.lane?.retire();',
    replace: 'this.lane?.retire();',
  },
  {
    name: 'lane-drops-turned-back',
    mistake: 'A call that its shard turns back in a lane is not sent again.',
    scenario: lanes.laneToFormerOwner,
    file: channel,
    find: "if (type === '@') this.own.turnBack(call);",
    replace: "if (type === '@') call.answer('$-1\\r\\n');",
  },
  {
    name: 'lane-cuts-frame',
    mistake: 'The frame of a command that repeats the one before lacks its last byte.',
    scenario: lanes.slowReaderOfALane,
    file: 'libs/base/resp-protocol/src/similar-frames.ts',
    find: 'return at + this.optionBytes;',
    replace: 'return at + this.optionBytes - 1;',
  },
];
