import { CommandError } from '@kiwi/commands';
import type { Client } from '../../session/client.ts';
import type { Services } from '../../session/server-context.ts';
import type { SessionCommand } from '../../session/session-command.ts';
import type { Session } from '../../session/session.ts';
import { persistenceCommand } from './save.ts';

const knownWords = ['save', 'nosave', 'now', 'force', 'abort', 'safe', 'failover'] as const;
type Word = (typeof knownWords)[number];

/**
 * NOW is accepted and ignored. A shutdown never waits for replicas, because acknowledged writes are
 * already on a majority of the disks. FAILOVER changes nothing either: a leader always hands over.
 */
export const shutdown: SessionCommand = {
  ...persistenceCommand,
  name: 'shutdown',
  syntax:
    '[save-selector(NOSAVE | SAVE)] [NOW@7.0.0] [FORCE@7.0.0] [ABORT@7.0.0] [SAFE@9.0.0] [FAILOVER@9.0.0]',
  history: [['7.0.0', 'Accepts NOW, FORCE and ABORT.']],
  arity: -1,
  flags: ['admin', 'noscript', 'loading', 'stale', 'no_multi', 'allow_busy'],
  summary: 'Makes a checkpoint, unless NOSAVE is given, and stops the process.',
  complexity: 'O(1), or O(N) to save N keys.',
  run(client, args) {
    const words = parseWords(args.slice(1));
    if (words.has('abort')) abort(client);
    else stop(client, words);
  },
};

function parseWords(args: readonly string[]): ReadonlySet<Word> {
  const words = new Set(args.map((arg) => knownWords.find((word) => word === arg.toLowerCase())));
  const isContradictory =
    (words.has('save') && words.has('nosave')) || (words.has('abort') && words.size > 1);
  if (words.has(undefined) || isContradictory) throw new CommandError('ERR syntax error');
  return words as Set<Word>;
}

function abort({ context, reply }: Client<'shutdown'>): void {
  if (context.shutdown.abort()) reply.ok();
  else reply.error('ERR No shutdown in progress.');
}

/** Refuses to stop a node that the other members need for their majority. */
function checkSafety({ node, shards }: Services<'node' | 'shards'>): void {
  if (shards !== null) {
    throw new CommandError(
      'ERR SHUTDOWN SAFE is not supported with shards, because a process knows only its own shard: check kiwi status, then send SHUTDOWN',
    );
  }
  const voters = node.members.filter(({ role }) => role === 'voter');
  const others = voters.filter(({ id }) => id !== node.nodeId);
  const isNeeded = node.members.length > 1 && others.length < voters.length;
  if (isNeeded && others.filter(({ reachable }) => reachable).length <= voters.length / 2) {
    throw new CommandError(
      'ERR The cluster would have no majority without this node. SHUTDOWN without SAFE stops it anyway',
    );
  }
}

function stop(client: Session, words: ReadonlySet<Word>): void {
  const { context } = client;
  if (!context.shutdown.possible) {
    return client.reply.error('ERR This server cannot be stopped by a command');
  }
  if (words.has('safe') && !words.has('force')) checkSafety(context);
  context.logger.info('shutdown_requested', { client: client.address, options: [...words] });
  // While loading, all data is still in the files.
  const save = !words.has('nosave') && context.persistence.loading === null;
  client.replyLater(
    context.shutdown.request(save, words.has('force')).then((stopping) => (reply) => {
      // As in Redis, a successful SHUTDOWN has no reply; the connection closes.
      if (stopping) client.end();
      else reply.error('ERR Errors trying to SHUTDOWN. Check logs.');
    }),
  );
}
