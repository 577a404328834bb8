import * as restores from '../../scenarios/cases/restored-moves.ts';
import type { Mutant } from '../mutant.ts';

/** Mistakes by which a restore gets a moment of a move wrong. */
export const movedBackupMutants: readonly Mutant[] = [
  {
    name: 'restored-move-is-undone',
    mistake: 'A restore takes a released move for a cancelled one.',
    scenario: restores.restoreOfReleasedMove,
    file: 'libs/operation/restore/src/slot-state.ts',
    find: "outgoing.phase !== 'released'",
    replace: 'true',
  },
  {
    name: 'restored-move-counts-turned-back',
    mistake: 'A restore ends before a command that has not run.',
    scenario: restores.restoreOfReleasedMove,
    file: 'libs/operation/restore/src/shard-log.ts',
    find: 'own.turnedBack.has(',
    replace: 'false && own.turnedBack.has(',
  },
  {
    name: 'restored-move-has-two-owners',
    mistake: 'A restore includes a step without the one that it follows.',
    scenario: restores.restoreOfSkewedMove,
    file: 'libs/operation/restore/src/consistent-cut.ts',
    find: 'if (await lowerOne(first, cuts)) continue;',
    replace: '',
  },
];
