import * as forwarding from '../../scenarios/cases/forwarding.ts';
import * as members from '../../scenarios/cases/members.ts';
import type { Mutant } from '../mutant.ts';

const channel = 'libs/redis/redis-shards/src/forwarding/shard-channel.ts';
const lostCalls = 'libs/redis/redis-shards/src/forwarding/lost-calls.ts';
const receipts = 'libs/data/state-machine/src/shards/receipts.ts';
const fences = 'libs/redis/coordinator/src/submitting/fences.ts';
const once = 'libs/data/state-machine/src/shards/once-command.ts';
const router = 'libs/redis/redis-shards/src/routing/session-router.ts';
const joinedReply = 'libs/redis/redis-shards/src/division/joined-reply.ts';
const transactionDivision = 'libs/redis/redis-shards/src/division/transaction-division.ts';

/** Mistakes of commands that one process forwards to another. */
export const forwardingMutants: readonly Mutant[] = [
  {
    name: 'retry-outlives-receipt',
    mistake: 'A forwarded write is repeated after its receipt has been dropped.',
    scenario: forwarding.receiptIsDropped,
    file: lostCalls,
    find: "if (position < inFlight && call.kind !== 'read') call.isInDoubt = true;",
    replace:
      "if (position < inFlight && call.kind !== 'read') {\nif (!call.isInDoubt) call.firstSentMs = nowMs;\ncall.isInDoubt = true;\n}",
    also: [
      {
        file: receipts,
        find: 'return serial <= serialSeen && !(isRetry && serial > 0 && nowMs - timeMs < keptMs);',
        replace: 'return true;',
      },
    ],
  },
  {
    name: 'late-write',
    mistake: 'No fence stops a write that was given up, so it can follow a later one.',
    scenario: forwarding.neighbourHoldsWrite,
    file: lostCalls,
    find: 'if (lastChange >= 0) lostWrites.leftWithProxy();',
    replace: '',
  },
  {
    name: 'fence-ignored',
    mistake: 'A fenced member sends the writes of the fenced proxy again.',
    scenario: forwarding.neighbourHoldsWrite,
    file: fences,
    find: "else if (operation.kind === 'write' && this.covers(operation.client)) {",
    replace: 'else if (false) {',
  },
  {
    name: 'own-shard-not-fenced',
    mistake: 'A process that has got its shard lets a lost write follow the next one.',
    scenario: members.shardArrivesBehindWrite,
    file: router,
    find: 'if (this.channels.mustFenceOwnShard)',
    replace: 'if (false)',
  },
  {
    name: 'alternating-round-trips',
    mistake: 'Each read of a forwarded pipeline makes the next write wait for a round trip.',
    scenario: forwarding.alternatingPipeline,
    file: channel,
    find: 'call.mayBeLogged && this.isWriteNear()',
    replace: 'false',
  },
  {
    name: 'ticket-runs-twice',
    mistake: 'A shard runs the latest write of a sender again when it is repeated.',
    scenario: forwarding.forwardedReplyIsLost,
    file: receipts,
    find: 'return sequence > last[0];',
    replace: 'return sequence >= last[0];',
  },
  {
    name: 'retry-with-new-ticket',
    mistake: 'A repeated write gets a new ticket.',
    scenario: forwarding.forwardedReplyIsLost,
    file: 'libs/redis/redis-shards/src/forwarding/tickets.ts',
    find: 'call.sequence ||= ++this.lastSequence;',
    replace: 'call.sequence = ++this.lastSequence;',
  },
  {
    name: 'retry-without-ticket',
    mistake: 'A write within one machine is repeated, although it has no ticket.',
    scenario: forwarding.neighbourDies,
    file: lostCalls,
    find: 'const mayRetry = call.sequence > 0 && !isLate && nowMs - call.firstSentMs < retryWindowMs;',
    replace: 'const mayRetry = !isLate;',
  },
  {
    name: 'doubt-reported-as-refusal',
    mistake: 'A forwarded write that may have run is reported as not executed.',
    scenario: forwarding.neighbourDies,
    file: lostCalls,
    find: 'return mayRetry ? null : outcomeUnknown(shard);',
    replace: 'return mayRetry ? null : notExecuted(shard);',
  },
  {
    name: 'forwarded-watch-ignored',
    mistake: 'A transaction from another machine runs although a watched key has changed.',
    scenario: forwarding.forwardedWatch,
    file: once,
    find: 'if (!isUnchanged) inner.nullArray();',
    replace: 'if (false) inner.nullArray();',
  },
  {
    name: 'own-shard-overtakes-detour',
    mistake: 'A command runs in its own process before earlier ones that were forwarded.',
    scenario: forwarding.pipelineOfTwoShards,
    file: router,
    find: 'return isNext ? here : later;',
    replace: 'return here;',
  },
  {
    name: 'divided-write-partly-refused',
    mistake: 'A divided write counts as not executed although one shard has run its part.',
    scenario: forwarding.dividedWrites,
    file: joinedReply,
    find: 'replies.every(isError)',
    replace: 'true',
  },
  {
    name: 'divided-write-partly-confirmed',
    mistake: 'A divided write is confirmed although only its first shard has run its part.',
    scenario: forwarding.dividedWrites,
    file: joinedReply,
    find: 'const failure = replies.find(isError);',
    replace: "const failure = replies[0] === '+OK\\r\\n' ? undefined : replies.find(isError);",
  },
  {
    name: 'divided-exec-partly-refused',
    mistake: 'A divided transaction counts as not executed although one shard has run its part.',
    scenario: forwarding.dividedWrites,
    file: transactionDivision,
    find: 'isWrite ? failureOfWrite',
    replace: 'false ? failureOfWrite',
  },
  {
    name: 'divided-exec-mixes-replies',
    mistake: 'The reply to a divided transaction has the order of its shards, not of its commands.',
    scenario: forwarding.dividedWrites,
    file: transactionDivision,
    find: 'inOrderOfKeys(this.#subcallOfCommand, values)',
    replace: 'inOrderOfKeys(this.#subcallOfCommand.toSorted(), values)',
  },
  {
    name: 'unblock-times-out-unsent-pop',
    mistake: 'CLIENT UNBLOCK times out a pop that has never reached its shard.',
    scenario: forwarding.unblockBeforeWait,
    file: channel,
    find: ' || (isUnsent && !call.hasWaited)',
    replace: '',
    also: [
      {
        file: lostCalls,
        find: 'if (!call.hasWaited) cancelWithdrawal(call);',
        replace: '',
      },
    ],
  },
  {
    name: 'unblock-answers-before-shard',
    mistake: 'CLIENT UNBLOCK answers 1 for a forwarded wait that then gets an element.',
    scenario: forwarding.unblockAfterPop,
    file: channel,
    find: 'return ended;',
    replace: 'return Promise.resolve(true);',
  },
  {
    name: 'dollar-sent-before-acceptance',
    mistake: 'XREAD with $ begins again after a member that was never heard has begun it.',
    scenario: forwarding.readerIsNotAnswered,
    file: channel,
    find: 'if (call.dependsOnStart && !this.isAccepted) return;',
    replace: '',
  },
];

const routing = 'libs/redis/redis-shards/src/routing';

/** Mistakes of pinned databases. */
export const pinnedMutants: readonly Mutant[] = [
  {
    name: 'pinned-script-stays',
    mistake: 'A script without declared keys runs in the shard of its port, not in shard 0.',
    scenario: forwarding.pinnedDatabase,
    file: `${routing}/placement.ts`,
    find: 'info.isAddedUp === true ? null : pinnedSlot;',
    replace:
      'info.isAddedUp === true ? null : slotOfCall(info, args) === noSlot ? noSlot : pinnedSlot;',
  },
  {
    name: 'pinned-select-ignored',
    mistake: 'A transaction is routed by the database in which it began.',
    scenario: forwarding.pinnedDatabase,
    file: `${routing}/placement.ts`,
    find: "if (info.name === 'select') db = selectedDatabase(args[1]) ?? db;",
    replace: '',
  },
  {
    name: 'pinned-list-not-saved',
    mistake: 'A checkpoint lacks the pinned databases.',
    scenario: forwarding.pinnedDatabase,
    file: 'libs/data/state-machine/src/save-and-load.ts',
    find: 'pinnedDatabases: machine.pinned.list,',
    replace: 'pinnedDatabases: [],',
  },
];
