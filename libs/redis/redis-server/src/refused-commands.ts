import { lackingCommands, lackingTypeOf } from '@kiwi/commands';
import { lookUp } from '@kiwi/datatypes';

const modules = 'Kiwi loads no modules';
const replication =
  'Kiwi replicates through Raft, not from a master: change the members with RAFT.NODE ADD and RAFT.NODE REMOVE (docs/operating/members.md)';
const migration =
  'keys move within a Kiwi cluster only with kiwi reshard; use DUMP and RESTORE to copy a key to another server';
const slots =
  'Kiwi assigns its slots itself, and kiwi reshard moves them (docs/operating/shards.md)';
const epochs = 'the epoch of a Kiwi cluster is the term of Raft, which only elections raise';
const failover = 'use FAILOVER or RAFT.TRANSFER_LEADER to move leadership';
const masters = 'the only master is the leader, which the members elect';
const slotMoves = 'kiwi reshard moves the slots of a Kiwi cluster (docs/operating/shards.md)';
const documents =
  'indexes follow the keys, so use HSET, JSON.SET, DEL and the commands that read them';
const words = 'Kiwi has no spelling correction';
const storage = 'Raft stores the members in its log';

/**
 * Redis commands that Kiwi does not support, with alternatives. A subcommand is written as
 * `container|sub`.
 */
export const refusedCommands: Readonly<Record<string, string>> = {
  ...lackingCommands,
  'module|load': modules,
  'module|loadex': modules,
  'module|unload': modules,
  migrate: migration,
  'restore-asking': migration,
  hotkeys: 'Kiwi keeps no ranking of keys; OBJECT FREQ and MONITOR show which keys are used',
  clusterscan: 'use SCAN, whose cursor is valid on every node',
  trimslots: slotMoves,
  'client|import-source':
    'use REPLICAOF or kiwi import to bring data in (docs/operating/migration.md)',
  'cluster|cancelslotmigrations': slotMoves,
  'cluster|flushslot': 'list the keys with CLUSTER GETKEYSINSLOT, and delete them with UNLINK',
  'cluster|getslotmigrations': slotMoves,
  'cluster|migrateslots': slotMoves,
  'cluster|migration': slotMoves,
  'cluster|syncslots': slotMoves,
  'cluster|addslots': slots,
  'cluster|addslotsrange': slots,
  'cluster|bumpepoch': epochs,
  'cluster|delslots': slots,
  'cluster|delslotsrange': slots,
  'cluster|failover': failover,
  'cluster|flushslots': slots,
  'cluster|forget': replication,
  'cluster|meet': replication,
  'cluster|replicate': replication,
  'cluster|reset': replication,
  'cluster|saveconfig': storage,
  'cluster|set-config-epoch': epochs,
  'cluster|setslot': slots,
  'sentinel|failover': failover,
  'sentinel|monitor': masters,
  'sentinel|remove': masters,
  'sentinel|reset': masters,
  'sentinel|set': masters,
  'ft.add': documents,
  'ft.del': documents,
  'ft.get': documents,
  'ft.mget': documents,
  'ft.dictadd': words,
  'ft.dictdel': words,
  'ft.dictdump': words,
  'ft.spellcheck': words,
  'ft.synadd': 'use FT.SYNUPDATE',
};

/** Whether Redis has a command with this full name in lower case, but Kiwi does not. */
function isRefusedCommand(fullName: string): boolean {
  return Object.hasOwn(refusedCommands, fullName);
}

/**
 * The error line for a Redis command that Kiwi does not support. Null for a name that Redis does
 * not know either.
 */
export function refusalOf(args: readonly string[]): string | null {
  const name = (args[0] as string).toLowerCase();
  const type = name.startsWith('ft.') ? undefined : lackingTypeOf(name);
  if (type !== undefined && /^[\w.]{1,40}$/.test(name)) {
    // Clients that probe for a module look for Redis's first words.
    return `ERR unknown command '${args[0]}': Kiwi lacks ${type.plural}`;
  }
  const full = `${name}|${(args[1] ?? '').toLowerCase()}`;
  const found = lookUp(refusedCommands, name) === undefined ? full : name;
  const reason = lookUp(refusedCommands, found);
  if (reason === undefined) return null;
  return `ERR ${found.replace('|', ' ').toUpperCase()} is not supported: ${reason}`;
}

/** Further commands and categories of Redis 8, of its modules, and of Valkey 9. */
const others = `
  hotkeys|get hotkeys|help hotkeys|reset hotkeys|start hotkeys|stop
  json.debug|help json.debug|memory
  @array @cms @cuckoo @pathhash @tdigest @timeseries @topk @vectorset
`;

/** The commands by which the modules for search and time series talk within a cluster. */
const internal = /^(?:search|timeseries)\./;

const otherNames: ReadonlySet<string> = new Set(others.trim().split(/\s+/));

/**
 * Whether Redis or Valkey has a command or `@category` of this name in lower case, which Kiwi may
 * lack. Rules may name it. Any other unknown name is probably a mistake, and would protect nothing.
 */
export function isForeignName(name: string): boolean {
  return (
    isRefusedCommand(name) ||
    lackingTypeOf(name) !== undefined ||
    internal.test(name) ||
    otherNames.has(name)
  );
}
