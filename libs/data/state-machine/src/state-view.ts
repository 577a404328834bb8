import type { Hook, Listen } from '@kiwi/kernel';
import type { Database, DiskStore, Keyspace } from '@kiwi/keyspace';
import type { Executor } from './executor.ts';
import type { KiwiStateMachine as Machine } from './kiwi-state-machine.ts';
import type { ScriptEngine } from './scripts/script-engine.ts';

/** Shows only these members. The `Hooks` take listeners, and cannot be emitted. */
type View<Whole, Members extends keyof Whole, Hooks extends keyof Whole = never> = Readonly<
  Pick<Whole, Members>
> & {
  readonly [Name in Hooks]: Whole[Name] extends Hook<infer A, infer B> ? Listen<A, B> : never;
};

/** The two ways to change the state: Raft applies an entry, or a checkpoint is loaded. */
export type Applier = Pick<
  Machine,
  'apply' | 'expect' | 'readyFor' | 'save' | 'load' | 'users' | 'passwords' | 'uploads'
>;

/** The executor for commands that are not logged. */
export type Reader = View<Executor, 'read' | 'readTogether' | 'takeBack' | 'forgetRead'> &
  View<Executor, 'beginReads' | 'nowMs' | 'tickWanted' | 'isPaused' | 'expect' | 'warm'> &
  View<Executor, 'position' | 'messagesAfter'> &
  View<Executor, 'observe' | 'useEncodingLimits' | 'replyCapacity'> & {
    readonly time: View<Executor['time'], 'nextLocal' | 'workedUs'>;
    readonly capacity: Figures<Executor['capacity'], 'left' | 'reservedSince'>;
  };

/** Shows the numbers, texts and flags of a part, and these of its other members. */
type Figures<Whole, Members extends keyof Whole = never, Hooks extends keyof Whole = never> = View<
  Whole,
  Members,
  Hooks
> & {
  readonly [
    Name in keyof Whole as Whole[Name] extends number | string | boolean ? Name : never
  ]: Whole[Name];
};

/** The keys as the coordinator sees them. Its methods change only how this node holds them. */
export type KeyspaceView = Figures<Keyspace, 'nextDeadline' | 'tidy' | 'trackAccess'> & {
  readonly clock: Figures<Keyspace['clock']>;
  readonly databases: readonly View<Database, 'expiryCounts'>[];
  readonly feeds: Figures<Keyspace['feeds']> & {
    readonly list: readonly View<Keyspace['feeds']['list'][number], 'definition'>[];
  };
  readonly disk: Figures<DiskStore> | null;
  readonly diskSettings: Readonly<Keyspace['diskSettings']>;
};

export type UsersView = Figures<
  Machine['users'],
  'default' | 'all' | 'list' | 'find' | 'changed' | 'growthBy' | 'memoryBytes',
  'onChanged'
>;

export type RevocationsView = Figures<
  Machine['revocations'],
  'refuses' | 'hasDeleted' | 'stored',
  'onChanged'
>;

type Scripts = Figures<ScriptEngine, 'commands' | 'list' | 'declaresNoWrites' | 'mayCallTime'> &
  View<ScriptEngine, 'observe', 'onDenied'> & {
    readonly store: Figures<ScriptEngine['store'], 'growthBy'>;
    readonly functions: Figures<ScriptEngine['functions'], 'libraries'> & {
      readonly changes: Figures<ScriptEngine['functions']['changes'], 'copy'>;
    };
    readonly control: Figures<ScriptEngine['control'], 'running'>;
    readonly work: Figures<ScriptEngine['work'], 'turnBegins'>;
  };

/**
 * The state machine as the rest of the node sees it. List nothing here that changes replicated
 * state: whoever wants a change submits a command or a frame.
 */
export interface StateView
  extends
    View<Machine, 'appliedIndex' | 'isPaused' | 'diskGate' | 'save'>,
    View<Machine, 'commands' | 'userCommands' | 'replicaOf' | 'once' | 'token' | 'fence'>,
    View<
      Machine,
      never,
      'onPublished' | 'onApplied' | 'onPause' | 'onFence' | 'onKill' | 'onPassing'
    >,
    Pick<Machine, 'awaitedIndex'> {
  readonly executor: Reader;
  readonly scripts: Scripts | null;
  readonly origins: Figures<Machine['origins'], 'list' | 'lastSequence' | 'lastIncarnation'>;
  readonly watches: Figures<Machine['watches'], 'list' | 'has'>;
  readonly waiters: Figures<Machine['waiters'], 'list' | 'find' | 'runs' | 'areAllAt'> & {
    readonly timed: Figures<Machine['waiters']['timed']>;
    readonly homes: Figures<Machine['waiters']['homes'], 'servedBy'>;
  };
  readonly subscribers: Figures<Machine['subscribers']>;
  readonly taken: Figures<Machine['taken'], 'stored'>;
  readonly uploads: Figures<Machine['uploads'], 'list'>;
  readonly receipts: Figures<Machine['receipts'], 'stored'>;
  readonly users: UsersView;
  readonly revocations: RevocationsView;
  readonly parameters: View<Machine['parameters'], 'list', 'onChanged'>;
  readonly cluster: Figures<Machine['cluster'], never, 'onKnown'>;
  readonly lineage: View<Machine['lineage'], 'terms'>;
  readonly features: Figures<Machine['features'], 'has' | 'list', 'onEnabled'>;
  readonly pinned: Figures<Machine['pinned'], 'list' | 'change'>;
  readonly groups: Figures<Machine['groups'], 'stored'>;
  readonly slots: Figures<
    Machine['slots'],
    | ('ownership' | 'slots' | 'pinned' | 'outgoing' | 'incoming' | 'strays')
    | ('isOpen' | 'isOpenIn'),
    'onChanged' | 'onReleased'
  > & { readonly holds: View<Machine['slots']['holds'], 'cause'> };
  readonly gate: View<Machine['gate'], 'isOpenAt' | 'admitsReads'>;
  readonly effects: Figures<Machine['effects'], never, 'onBytes' | 'onMoved'>;
  readonly feedCatalog: Figures<Machine['feedCatalog'], 'copy'>;
  readonly resharding: Figures<Machine['resharding'], 'plan' | 'mayRetire'>;
  readonly catalog: Figures<Machine['catalog'], 'current' | 'find', 'onChanged'>;
  readonly skips: Figures<
    Machine['skips'],
    'list' | 'awaited' | 'request' | 'decided' | 'giveUp',
    'onSkipped'
  >;
  readonly followed: Figures<Machine['followed'], 'state' | 'refusalOf', 'onTakeover'> & {
    readonly following: View<Machine['followed']['following'], 'leftOut'>;
  };
}
