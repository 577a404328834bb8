import { CommandError, integerArgument, syntaxError } from '@kiwi/commands';
import type { Continuation } from '../../replication/downstream-replicas.ts';
import type { SessionCommand } from '../../session/session-command.ts';
import type { Session } from '../../session/session.ts';
import { administrative } from '../definitions.ts';

const common = {
  ...administrative,
  flags: ['admin', 'noscript', 'no_async_loading', 'no_multi'],
  complexity: '',
  barrier: true,
  logFeature: 'effects',
} as const;

/** With this error, replicas try again later. */
const keysMove =
  'NOMASTERLINK The cluster is changing its shards or pinned databases. Try again when that has ended';

/** The answer comes later and is not a reply: everything after it belongs to the stream. */
function begin(session: Session, continuation: Continuation | 'sync' | null): void {
  const { downstreamReplicas, coordinator } = session.context;
  if (downstreamReplicas.includes(session.downstream)) return;
  const { followed, slots, resharding, pinned } = coordinator.stateMachine;
  if (slots.isBusy || resharding.isRunning || pinned.isChanging) {
    session.reply.error(keysMove);
  } else if (followed.state?.data === 'partial') {
    session.reply.error("NOMASTERLINK Can't SYNC while not connected with my master");
  } else downstreamReplicas.add(session.asReplica(), continuation);
}

export const sync: SessionCommand = {
  ...common,
  name: 'sync',
  arity: 1,
  since: '1.0.0',
  summary: 'Sends all data and then every change. For replicas only.',
  run: (session) => begin(session, 'sync'),
};

export const psync: SessionCommand = {
  ...common,
  name: 'psync',
  syntax: 'replicationid offset:integer',
  arity: -3,
  since: '2.8.0',
  summary: 'Sends every change after an offset, or all data first. For replicas only.',
  run(session, [, id = '', text = '']) {
    const offset = Number(integerArgument(text));
    begin(session, id === '?' ? null : { id, offset });
  },
};

/** Sent by a replica before it follows, and then every second to confirm what it has. */
export const replconf: SessionCommand = {
  ...administrative,
  name: 'replconf',
  arity: -1,
  flags: ['admin', 'noscript', 'loading', 'stale', 'allow_busy'],
  since: '3.0.0',
  isInternal: true,
  summary: 'Tells this node about the replica on this connection. For replicas only.',
  run(session, args) {
    if (args.length % 2 === 0) throw syntaxError;
    for (let i = 1; i < args.length; i += 2) {
      const name = args[i] as string;
      const value = args[i + 1] as string;
      if (name.toLowerCase() === 'ack') return acknowledge(session, value);
      setOption(session, name, value);
    }
    session.reply.ok();
  },
};

/** There is no reply, and none for an error either. */
function acknowledge({ downstream, context }: Session, offset: string): void {
  if (downstream === null || !/^\d{1,16}$/.test(offset)) return;
  downstream.acknowledged = { offset: Number(offset), timeMs: context.clock.wallClock() };
}

function setOption(session: Session, name: string, value: string): void {
  const downstream = session.asReplica();
  switch (name.toLowerCase()) {
    case 'listening-port':
      downstream.port = Number(integerArgument(value));
      return;
    case 'ip-address':
      // INFO shows the address in a list of the form `a=1,b=2`.
      downstream.address = value.slice(0, 255).replaceAll(/[^!-~]|[,=]/g, '_');
      return;
    case 'capa':
      if (value.toLowerCase() === 'psync2') downstream.knowsNewIds = true;
      if (value === 'all-shards') session.attributes.coversAllShards = true;
      return;
    case 'rdb-only':
      downstream.wantsOnlyData = integerArgument(value) === 1;
      return;
    case 'rdb-filter-only':
      if (value !== '') throw new CommandError('ERR Kiwi always sends all data');
      return;
    default:
      throw new CommandError(`ERR Unrecognized REPLCONF option: ${name}`);
  }
}
