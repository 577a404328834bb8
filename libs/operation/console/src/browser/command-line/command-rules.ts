import type { Command } from '../commands.ts';
import { replyTimeoutMs } from '../console-data.ts';

/** Each pattern matches whole words at the start of a command, in lower case. */
type Rules = readonly (readonly [pattern: string, text: string])[];

const lasting =
  'This command needs a lasting connection, but the console opens a new one for each command. ' +
  'Use a client such as redis-cli.';

const refusals: Rules = [
  [
    'auth|hello \\S+ .*auth',
    'To sign in as another user, choose your name at the top of the page.',
  ],
  ['multi|exec|discard|watch|unwatch', `${lasting} EVAL runs several commands atomically.`],
  ['[ps]?(un)?subscribe|monitor|p?sync|replconf|wait|waitaof|once', lasting],
  ['hello \\S+|quit|reset|asking|readonly|readwrite|cluster forward|script debug', lasting],
  ['client (caching|capa|no-evict|no-touch|reply|scope|setinfo|setname|tracking)', lasting],
];

const warnings = (database: number): Rules => [
  ['flushall', 'This deletes all keys of all databases.'],
  ['flushdb', `This deletes all keys of database ${database}.`],
  ['swapdb', 'This swaps two databases for all clients.'],
  ['(replicaof|slaveof) no one', 'This ends the replication from Redis.'],
  ['replicaof|slaveof', 'This replaces all data with those of another server.'],
  ['shutdown', 'This stops the node that serves this page.'],
  ['script flush', 'This deletes all cached scripts.'],
  ['function (flush|delete|restore)', 'This can delete or replace function libraries.'],
  ['ft\\.drop(index)?', 'This deletes the index, and can delete its documents too.'],
  ['feed drop', 'This deletes the feed with its records and groups.'],
  ['xgroup (destroy|delconsumer)', 'This also drops its pending entries.'],
  ['acl (setuser|deluser|load)', 'This changes who can sign in, and can lock you out.'],
  ['config (set|unset)', 'This changes the configuration of the running server.'],
  ['client (kill|pause)', 'This interrupts other clients.'],
  ['failover|raft\\.transfer_leader', 'This changes the leader.'],
  ['raft\\.(node|cluster) (add|remove|init|join)', 'This changes the members of the cluster.'],
  ['debug(?! help)', 'DEBUG can block the node or change its data.'],
  ['keys', 'KEYS blocks the node while it reads all keys. SCAN does not.'],
];

/** Why the command line does not send this command, if so. */
export function refusalOf(command: Command): string | undefined {
  const words = wordsOf(command);
  const waitMs = blockingMs(words);
  if (waitMs !== 0 && !(waitMs >= replyTimeoutMs)) return find(refusals, words);
  // An element that is popped just as the console gives up would be lost.
  const advice = `Give a timeout above 0 and below ${replyTimeoutMs / 1000} s`;
  return `Waiting that long needs a lasting connection. ${advice}, or use redis-cli.`;
}

/** What the user must confirm before this command runs, if anything. */
export const warningOf = (command: Command, database: number): string | undefined =>
  find(warnings(database), wordsOf(command));

function find(rules: Rules, words: Command): string | undefined {
  const line = `${words.join(' ')} `;
  return rules.find(([pattern]) => new RegExp(`^(${pattern}) `).test(line))?.[1];
}

/** The command in lower case, without a ONCE around it. */
function wordsOf(command: Command): Command {
  const words = command.map((word) => word.toLowerCase());
  const inner = words[0] === 'once' ? words.slice(words[2] === 'ex' ? 4 : 2) : [];
  return inner.length > 0 ? inner : words;
}

/** The timeout of a blocking command, or NaN. */
function blockingMs([name = '', ...args]: Command): number {
  if (/^b([lr]pop|lmove|rpoplpush|zpopm(in|ax))$/.test(name)) return 1000 * Number(args.at(-1));
  if (name === 'blmovem' || name === 'bzmove')
    return 1000 * Number(args[name === 'bzmove' ? 3 : 4]);
  if (/^b[lz]mpop$/.test(name)) return 1000 * Number(args[0]);
  if (!/^xread(group)?$/.test(name)) return NaN;
  for (let i = 0; i < args.length && args[i] !== 'streams'; i++) {
    if (args[i] === 'block') return Number(args[i + 1]);
    if (args[i] === 'group') i += 2;
  }
  return NaN;
}
