import type { Client } from '../../session/client.ts';
import type { ServerCommand } from '../../session/session-command.ts';
import { administrative } from '../definitions.ts';
import { answerFromCluster } from '../raft/raft.ts';

/**
 * Redis's command for a change of leader. Unlike in Redis, it works on any node and replies when
 * the other node leads.
 */
export const failover: ServerCommand<'node'> = {
  ...administrative,
  name: 'failover',
  syntax: '[TO target{host port:integer [FORCE]}] [ABORT] [TIMEOUT milliseconds:integer]',
  arity: -1,
  flags: ['admin', 'noscript', 'stale'],
  since: '6.2.0',
  summary: 'Moves leadership to the given node, or to the most up-to-date voter.',
  barrier: true,
  run(client, args) {
    const target = targetOf(client, args.slice(1));
    if (typeof target === 'string') return client.reply.error(target);
    answerFromCluster(client, (cluster) => cluster.transferLeader(target));
  },
};

/** Returns the new leader (null: any node) or an error line. */
function targetOf({ context }: Client<'node'>, options: readonly string[]): number | null | string {
  if (options.length === 0) return null;
  const word = (options[0] as string).toUpperCase();
  if (word === 'ABORT' && options.length === 1) return 'ERR No failover in progress.';
  if (word === 'TIMEOUT' || options.length > 3) {
    return 'ERR FAILOVER takes no TIMEOUT and no FORCE: a transfer ends within an election time-out, done or not';
  }
  if (word !== 'TO' || options.length !== 3) return 'ERR syntax error';
  const [, host, port] = options;
  const found = context.node.members.find(
    (member) => member.host === host && String(member.port) === port,
  );
  return found === undefined
    ? 'ERR FAILOVER target HOST and PORT is not a member.'
    : Number(found.id);
}
