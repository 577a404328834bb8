import type { SessionCommand } from '../../session/session-command.ts';

/** What the commands of this group have in common. */
const transactionCommand = {
  group: 'transactions',
  arity: 1,
  keys: [],
  complexity: 'O(1)',
  atOnce: true,
} as const;

const fast = {
  ...transactionCommand,
  flags: ['noscript', 'loading', 'stale', 'fast', 'allow_busy'],
  categories: ['fast', 'transaction'],
} as const;

const multi: SessionCommand = {
  ...fast,
  name: 'multi',
  since: '1.2.0',
  summary: 'Starts a transaction. The following commands are queued until EXEC.',
  runsInTransaction: true,
  run: (session) => session.transactions.begin(),
};

const exec: SessionCommand = {
  ...transactionCommand,
  name: 'exec',
  flags: ['noscript', 'loading', 'stale', 'skip_slowlog'],
  categories: ['slow', 'transaction'],
  since: '1.2.0',
  summary:
    'Runs the queued commands atomically, unless a watched key has changed or a condition fails.',
  complexity: 'Depends on the commands that were queued.',
  runsInTransaction: true,
  run: (session) => session.transactions.execute(),
};

const discard: SessionCommand = {
  ...fast,
  name: 'discard',
  since: '2.0.0',
  summary: 'Discards the queued commands and ends the transaction.',
  complexity: 'O(N) where N is the number of queued commands.',
  runsInTransaction: true,
  run: (session) => session.transactions.discard(),
};

const watch: SessionCommand = {
  ...fast,
  name: 'watch',
  syntax: 'key...',
  arity: -2,
  keys: [{ type: 'range', first: 1, last: -1, step: 1, flags: ['RO'] }],
  since: '2.2.0',
  summary: 'Watches keys. The next EXEC runs only if none of them has changed.',
  complexity: 'O(1) for each key.',
  runsInTransaction: true,
  run: (session, args) => session.transactions.watch(args.slice(1)),
};

const unwatch: SessionCommand = {
  ...fast,
  name: 'unwatch',
  since: '2.2.0',
  summary: 'Stops watching all keys.',
  run: (session) => session.transactions.unwatch(),
};

export const transactionCommands: readonly SessionCommand[] = [
  multi,
  exec,
  discard,
  watch,
  unwatch,
];
