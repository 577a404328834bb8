import * as lent from '../../scenarios/cases/lent-sockets.ts';
import type { Mutant } from '../mutant.ts';

const lendable = 'libs/redis/redis-shards/src/lending/lendable-client.ts';
const borrowed = 'libs/redis/redis-shards/src/lending/borrowed-client.ts';
const parser = 'libs/base/resp-protocol/src/request-parser.ts';
const shardSessions = 'libs/redis/redis-shards/src/shard-sessions.ts';

/** Mistakes of the sockets that the first process of a machine lends to the others. */
export const loanMutants: readonly Mutant[] = [
  {
    name: 'loan-returns-early',
    mistake: 'A socket goes back before the client has its replies.',
    scenario: lent.movesWithinPipelines,
    file: borrowed,
    find: 'if (!isQuiet(session)) return;',
    replace: '',
  },
  {
    name: 'loan-drops-command',
    mistake: 'The command before which a socket moves stays behind.',
    scenario: lent.movesWithinPipelines,
    file: parser,
    find: 'withFrame ? this.frame.subarray(this.frameStart, this.frameEnd) : noBytes,',
    replace: 'noBytes,',
  },
  {
    name: 'loan-drops-input',
    mistake: 'The input that has arrived behind that command stays behind.',
    scenario: lent.movesWithinPipelines,
    file: parser,
    find: 'this.rest?.subarray(this.restAt) ?? noBytes,',
    replace: 'noBytes,',
  },
  {
    name: 'loan-forgets-state',
    mistake: "The borrower does not take over the client's database.",
    scenario: lent.lentClientIsTheSame,
    file: 'libs/redis/redis-shards/src/lending/socket-borrower.ts',
    find: 'Object.assign(session.attributes, client.attributes);',
    replace: '',
  },
  {
    name: 'loan-runs-everything',
    mistake: 'The borrower answers commands about one process.',
    scenario: lent.lentClientIsTheSame,
    file: borrowed,
    find: "if (command.name !== 'ping' || !isWell) return false;",
    replace: '',
  },
  {
    name: 'loan-outlives-kill',
    mistake: 'CLIENT KILL does not wait for the borrower.',
    scenario: lent.lentClientIsKilled,
    file: 'libs/redis/redis-server/src/commands/connection/client-list.ts',
    find: 'for (const { destination } of victims) await destination.loanEnded;',
    replace: '',
  },
  {
    name: 'loan-outlives-borrower',
    mistake: 'The lender keeps the connections of a dead borrower open.',
    scenario: lent.borrowerEnds,
    file: shardSessions,
    find: 'else this.#lender?.processEnded(shard);',
    replace: '',
  },
  {
    name: 'loan-ends-with-stop',
    mistake: 'A borrower that stops closes the connections of its lender.',
    scenario: lent.borrowerEnds,
    file: 'libs/redis/redis-server/src/drain-clients.ts',
    find: 'if (!session.isBorrowed) session.end();',
    replace: 'session.end();',
  },
  {
    name: 'loan-delays-invalidation',
    mistake: 'The lender does not recall a socket for which it has an invalidation.',
    scenario: lent.invalidationForLentClient,
    file: lendable,
    find: 'session.isEnding || session.outputBufferBytes > 0',
    replace: 'session.isEnding',
  },
  {
    name: 'loan-forgets-lost-writes',
    mistake: 'The lender does not fence the writes that the client has given up in the borrower.',
    scenario: lent.borrowerHoldsWrite,
    file: lendable,
    find: 'this.channels.addLostWrites(ending.lostWrites);',
    replace: '',
  },
];
