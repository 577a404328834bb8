import * as tokens from '../../scenarios/cases/tokens.ts';
import type { Mutant } from '../mutant.ts';

/** Mistakes of ONCE. */
export const tokenMutants: readonly Mutant[] = [
  {
    name: 'token-is-not-recorded',
    mistake: 'A transaction with ONCE leaves no record.',
    scenario: tokens.tokensAcrossRestart,
    file: 'libs/data/state-machine/src/tokens/token-command.ts',
    find: 'return hasRun;',
    replace: 'return false;',
  },
  {
    name: 'token-stays-behind',
    mistake: 'The records of ONCE do not move with their slot.',
    scenario: tokens.tokensAcrossMove,
    file: 'libs/data/keyspace/src/moving/slot-pieces.ts',
    find: 'of keyspace.moving.movedDatabases',
    replace: 'of keyspace.moving.movedDatabases.filter(({ index }) => index < 16)',
  },
  {
    name: 'token-lost-at-turn-back',
    mistake: 'A write that was turned back is sent again without its token.',
    scenario: tokens.tokensAcrossMove,
    file: 'libs/redis/redis-shards/src/routing/retries.ts',
    find: 'withOnce(once, args)',
    replace: 'args',
  },
  {
    name: 'token-retry-ends-restore',
    mistake: 'A restore takes the retry of a write for the write.',
    scenario: tokens.restoreBeforeToken,
    file: 'libs/operation/restore/src/find-commands.ts',
    find: 'command.token ?? command.ticket',
    replace: 'command.ticket',
  },
];
