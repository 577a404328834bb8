import type { Mutant } from './mutant.ts';

const origin = 'Kiwi 1.2: an emptied member voted, and an acknowledged write was lost';

/** What peers say of their commits stops most such elections too, and would hide the bug. */
const withoutHistories = [
  {
    file: 'histories/greetings.ts',
    find: 'return log.persistedIndex > 0 &&',
    replace: 'return false &&',
  },
  { file: 'election.ts', find: 'if (expects?.history === undefined) return;', replace: 'return;' },
];

/** Bugs that only a lost or copied directory shows. */
export const directoryMutants: readonly Mutant[] = [
  {
    name: 'directory-any-counts',
    origin,
    file: 'membership/directory-records.ts',
    find: 'if (record !== undefined) return record.directory !== directory;',
    replace: 'if (record !== undefined) return false;',
  },
  {
    name: 'directory-unrecorded-counts',
    origin,
    file: 'membership/directory-records.ts',
    find: 'return membership.outgoing.includes(id) || membership.members.some((one) => one.id === id);',
    replace: 'return false;',
  },
  {
    name: 'directory-never-rebuilt',
    origin,
    file: 'reconfiguration.ts',
    find: "if (upkeep?.type === 'rebuild') this.#start({ rebuild: upkeep.voters });",
    replace: "if (upkeep?.type === 'rebuild') return;",
  },
  {
    name: 'directory-majority-bootstraps',
    origin,
    file: 'election.ts',
    find: 'return log.lastIndex === 0 && config.ownDirectory !== undefined;',
    replace: 'return false;',
    also: withoutHistories,
  },
  {
    name: 'directory-old-copy-unnoticed',
    origin,
    file: 'directories/directory-checks.ts',
    find: 'if (directory !== config.ownDirectory?.id || heldIndex <= log.commitIndex) return false;',
    replace: 'if (directory > 0) return false;',
    also: withoutHistories,
  },
  {
    name: 'directory-new-taken-for-old-copy',
    origin,
    file: 'directories/directory-checks.ts',
    find: 'directory !== config.ownDirectory?.id || heldIndex',
    replace: 'heldIndex',
  },
];
