import { demand, demandOnly } from '../errors.ts';
import type { Codec } from './codec.ts';

/** What every member knows alike about a command. */
export interface ApplyContext {
  /** The leader's Unix time in milliseconds when it logged the command. It never goes back. */
  readonly time: number;
}

/** What both kinds of machine may have. */
export interface MachineBasics<Stored, Command, Result> {
  /** Counts from 1, the default. It takes effect when all members have it. */
  readonly version?: number;
  /** Runs in `submit`. Unless it returns true, the command is refused before it is logged. */
  check?(command: Command): boolean;
  /** Encodings in place of msgpackr. On disk, `state` encodes each value of the table. */
  readonly codecs?: {
    readonly command?: Codec<Command>;
    readonly result?: Codec<Result>;
    readonly state?: Codec<Stored>;
  };
}

/** A service whose state is in memory. */
export interface Machine<State, Command, Result> extends MachineBasics<State, Command, Result> {
  /** Returns the state before the first command: an object, an array, a Map or a Set. */
  initial(): State;
  /** The version before this one, unchanged. It applies all commands before the migration. */
  readonly previous?: Machine<unknown, unknown, unknown>;
  /** Changes the previous version's state in place, or returns a new one. Default: no change. */
  migrate?(state: NoInfer<State>): NoInfer<State> | void;
  /**
   * Changes the state in place, and returns the result for the caller. It runs on every member, so
   * it may depend only on its arguments. A refusal is a result: an exception stops the member.
   */
  apply(state: State, command: Command, context: ApplyContext): Result | Promise<Result>;
}

/** A service whose state is a table in LevelDB. */
export interface DiskMachine<Value, Command, Result> extends MachineBasics<Value, Command, Result> {
  readonly storage: 'leveldb';
  /** As in {@link Machine}. */
  readonly previous?: DiskMachine<unknown, unknown, unknown>;
  /** Changes the previous version's table. The changes reach the disk together or not at all. */
  migrate?(table: Table<Value>): void | Promise<void>;
  /** As in {@link Machine}. The changes of a command reach the disk together or not at all. */
  apply(table: Table<Value>, command: Command, context: ApplyContext): Result | Promise<Result>;
}

export interface ReadonlyTable<Value> {
  /** Returns a copy of the value. */
  get(key: string): Value | undefined;
  /** Returns keys with their values, in the order of the keys' UTF-8. */
  list(range?: KeyRange): Promise<[string, Value][]>;
}

export interface Table<Value> extends ReadonlyTable<Value> {
  set(key: string, value: Value): void;
  delete(key: string): void;
}

export interface KeyRange {
  readonly prefix?: string;
  /** The last key of the previous page. */
  readonly after?: string;
  /** Default: no limit. */
  readonly limit?: number;
}

export type AnyMachine =
  | Machine<unknown, unknown, unknown>
  | DiskMachine<unknown, unknown, unknown>;

export function checkMachine(machine: AnyMachine): void {
  demand(typeof machine?.apply === 'function', 'machine.apply must be a function');
  demandOnly('machine', machine, [
    'initial',
    'storage',
    'apply',
    'check',
    'codecs',
    'version',
    'previous',
    'migrate',
  ]);
  demand(
    !/Generator/.test(machine.apply.constructor.name),
    'machine.apply must not be a generator',
  );
  demand(
    'storage' in machine
      ? machine.storage === 'leveldb' && !('initial' in machine)
      : typeof machine.initial === 'function',
    "machine needs either the function initial or storage: 'leveldb'",
  );
  const { codecs = {} } = machine;
  demandOnly('machine.codecs', codecs, ['command', 'result', 'state']);
  for (const [name, codec] of Object.entries(codecs)) {
    const isCodec = typeof codec?.encode === 'function' && typeof codec.decode === 'function';
    demand(isCodec, `machine.codecs.${name} needs the functions encode and decode`);
  }
  checkVersion(machine);
}

function checkVersion(machine: AnyMachine): void {
  const { version = 1, previous, migrate } = machine;
  demand(
    Number.isInteger(version) && version >= 1,
    'machine.version must be a whole number from 1',
  );
  if (version === 1) {
    const isFirst = !Object.hasOwn(machine, 'previous') && !Object.hasOwn(machine, 'migrate');
    return demand(isFirst, 'a machine with previous or migrate needs a version from 2');
  }
  const name = `version ${version} of the machine`;
  demand(
    !!previous && (previous.version ?? 1) === version - 1,
    `${name} needs version ${version - 1} as previous, which replays the old commands`,
  );
  checkMachine(previous);
  demand(
    migrate === undefined ||
      (typeof migrate === 'function' && !/Generator/.test(migrate.constructor.name)),
    'machine.migrate must be a function, and no generator',
  );
  demand(
    migrate === undefined || migrate !== previous.migrate,
    `${name} has the migrate of the previous one, which would run twice`,
  );
  const isOnDisk = 'storage' in machine;
  demand(isOnDisk === 'storage' in previous, `${name} must keep the storage of the previous one`);
  // Waiting commands, remembered results and the rows of a table outlast a migration.
  for (const codec of ['command', 'result', ...(isOnDisk ? (['state'] as const) : [])] as const) {
    const isKept = machine.codecs?.[codec] === previous.codecs?.[codec];
    demand(isKept, `${name} must share codecs.${codec} with the previous one`);
  }
}

export function accepts(machine: AnyMachine, command: unknown): boolean {
  if (machine.check === undefined) return true;
  const verdict: unknown = machine.check(command);
  if (isPromise(verdict)) verdict.then(undefined, () => undefined);
  demand(!isPromise(verdict), 'machine.check must not be asynchronous');
  return Boolean(verdict);
}

export function isPromise(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as Partial<PromiseLike<unknown>> | null)?.then === 'function';
}
