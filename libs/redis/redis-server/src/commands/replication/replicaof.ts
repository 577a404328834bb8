import { encodeCommand } from '@kiwi/resp-protocol';
import { incompleteSync, lacksData } from '@kiwi/state-machine';
import { reachReadPoint } from '../../access/catch-up.ts';
import { isLinkStalled, waitsForRoom } from '../../replication/stalled-link.ts';
import type { Client } from '../../session/client.ts';
import { groupsOf } from '../../session/cluster-view.ts';
import type { SessionCommand } from '../../session/session-command.ts';
import { administrative } from '../definitions.ts';
import { finishAfter } from '../server/cluster-config.ts';

const invalidPort = 'ERR Invalid master port';
const ownMember = 'ERR A cluster cannot follow itself: this is the address of one of its members';
const stalled = lacksData(waitsForRoom, 'Give the member room and wait for equal offsets');
const changed = 'ERR The link to the Redis has just changed. Repeat REPLICAOF';

/** Takes over although the cluster lacks data. It has two words, so the arity is that of Redis. */
const isForced = (args: readonly string[]): boolean =>
  /^none force$/i.test(args.slice(1).join(' '));

const isEnd = (args: readonly string[]): boolean =>
  (/^no$/i.test(args[1] ?? '') && /^one$/i.test(args[2] ?? '')) || isForced(args);

/** Why the cluster cannot follow this address, as an error line, or null. */
function faultOf(
  client: Client<'node' | 'settings' | 'shards'>,
  [, host = '', port = '']: readonly string[],
): string | null {
  if (!/^\d{1,5}$/.test(port) || Number(port) > 65_535) return invalidPort;
  const members = groupsOf(client).flatMap((group) => group.members);
  const isMember = members.some((one) => one.host === host && one.port === +port);
  return isMember ? ownMember : null;
}

/**
 * Why a takeover would lose data, as an error line, or null. The log knows no stalled link, and
 * refuses partial data only from the ninth revision on.
 */
function lossOf({ context: { coordinator } }: Client<'coordinator'>): string | null {
  if (isLinkStalled(coordinator)) return stalled;
  const { state } = coordinator.stateMachine.followed;
  return state?.data === 'partial' && state.loss === undefined ? incompleteSync : null;
}

/** Whether the cluster already does what a call asks for. */
function isDone({ context }: Client<'coordinator'>, args: readonly string[]): boolean {
  const { state } = context.coordinator.stateMachine.followed;
  if (isEnd(args) || state === null) return isEnd(args) && state === null;
  return state.host === args[1] && state.port === Number(args[2]) && state.fault === '';
}

function answerUnchanged(
  client: Client<'coordinator' | 'node' | 'settings' | 'shards'>,
  args: readonly string[],
): void {
  const { reply } = client;
  const fault = isEnd(args) ? null : faultOf(client, args);
  if (fault !== null) reply.error(fault);
  else if (!isDone(client, args)) reply.error((isEnd(args) ? lossOf(client) : null) ?? changed);
  else if (isEnd(args)) reply.ok();
  else reply.simple('OK Already connected to specified master');
}

const common = {
  ...administrative,
  syntax: 'args(host-port{host port:integer} | no-one{NO ONE})',
  arity: 3,
  flags: ['admin', 'noscript', 'stale', 'no_async_loading'],
  barrier: true,
  logFeature: 'following',
  logged(client, args) {
    if (isDone(client, args) || (!isEnd(args) && faultOf(client, args) !== null)) return null;
    if (isEnd(args) && !isForced(args) && lossOf(client) !== null) return null;
    const { stateMachine } = client.context.coordinator;
    const end = isForced(args) ? ['NONE', 'FORCE'] : ['NO', 'ONE'];
    const call = isEnd(args) ? end : [args[1] ?? '', String(Number(args[2]))];
    const change = ['REPLICAOF', ...call];
    const command = stateMachine.replicaOf;
    return { command, args: change, frame: encodeCommand(change) };
  },
  /** Runs only if there is nothing to change, or the change is refused. */
  run(session, args): void {
    const { context, transactions } = session;
    const finish = () => answerUnchanged(session, args);
    const isInvalid = !isEnd(args) && faultOf(session, args) !== null;
    // A transaction runs at its place in the log, so it sees all earlier changes.
    if (isInvalid || transactions.isRunning) return finish();
    // Another member may have confirmed a change that this one has not applied yet.
    finishAfter(
      session,
      /^slaveof$/i.test(args[0] ?? '') ? slaveof : replicaof,
      args,
      reachReadPoint(context.coordinator),
      finish,
    );
  },
} satisfies Partial<SessionCommand>;

export const replicaof: SessionCommand = {
  ...common,
  name: 'replicaof',
  since: '5.0.0',
  summary: 'Makes the cluster follow a Redis, or makes it independent again.',
};

export const slaveof: SessionCommand = {
  ...common,
  name: 'slaveof',
  since: '1.0.0',
  deprecated: { since: '5.0.0', replacedBy: 'REPLICAOF' },
  summary: 'The former name of REPLICAOF.',
};
