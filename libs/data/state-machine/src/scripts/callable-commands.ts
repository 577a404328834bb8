import type { CommandInfo, CommandTable, DataCommand, Work } from '@kiwi/commands';
import { revision } from '@kiwi/keyspace';
import type { Revision } from '@kiwi/keyspace';

// Redis's exact texts, because clients compare them.
export const readOnlyReplica = "READONLY You can't write against a read only replica.";

/** What `redis.call` must know about a command, worked out once instead of in every call. */
export interface CallableCommand {
  readonly info: CommandInfo;
  /** Null for a command of the connection. */
  readonly data: DataCommand | null;
  readonly arity: number;
  readonly work: Work | null;
  /** Under an earlier revision, scripts do not know the command. */
  readonly revision: Revision;
  readonly isForbidden: boolean;
  /** Whether its reply differs from node to node. */
  readonly isNodeSpecific: boolean;
  readonly isSubcommand: boolean;
  readonly isRead: boolean;
  readonly isWrite: boolean;
  readonly publishes: boolean;
  readonly needsMemory: boolean;
}

/** The commands of a server as scripts see them. */
export class CallableCommands {
  readonly #table: () => CommandTable;
  /** The keys are the names that scripts have used, in lower or upper case. */
  readonly #known = new Map<string, CallableCommand>();

  constructor(table: () => CommandTable) {
    this.#table = table;
  }

  resolve(args: readonly string[]): CallableCommand | undefined {
    return this.#known.get(args[0] as string) ?? this.#learn(args);
  }

  #learn(args: readonly string[]): CallableCommand | undefined {
    const info = this.#table().resolve(args);
    // Not every reader of a log has search, and old logs have calls that did not know it.
    if (info === undefined || info.group === 'search') return undefined;
    const known = this.#known.get(info.name);
    if (known !== undefined) return known;
    const command = describe(info);
    // The name of a container does not say which subcommand runs.
    if (info.subcommands === undefined) {
      this.#known.set(info.name, command).set(info.name.toUpperCase(), command);
    }
    return command;
  }
}

function describe(info: CommandInfo): CallableCommand {
  const { flags } = info;
  const data = 'handler' in info ? (info as DataCommand) : null;
  return {
    info,
    data,
    arity: info.arity,
    work: typeof data?.work === 'function' ? data.work : null,
    revision: info.revision ?? revision.first,
    isForbidden: flags.includes('noscript'),
    isNodeSpecific: data?.isNodeSpecific === true,
    isSubcommand: info.name.includes('|'),
    isRead: flags.includes('readonly'),
    isWrite: flags.includes('write'),
    publishes: info.name === 'publish' || info.name === 'spublish',
    needsMemory: flags.includes('denyoom'),
  };
}
