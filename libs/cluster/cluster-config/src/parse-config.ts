import { join } from 'node:path';
import type { Configuration } from './configuration.ts';
import { unspecifiedHosts } from './member-address.ts';
import type { MemberAddress } from './member-address.ts';
import type { ParameterRules } from './parameter-rules.ts';
import { isRedisConf } from './redis/redis-conf.ts';
import { stringBytesMax } from './schema/sections/server.ts';
import { readFlags } from './sources/command-line.ts';
import { readEnvironment } from './sources/environment.ts';
import { readRedisConf } from './sources/redis-conf-file.ts';
import { readTomlFile } from './sources/toml-file.ts';
import type { ConfigurationFile } from './sources/toml-file.ts';
import { checkAccess, renamedCommandsOf, usersOf } from './validation/access.ts';
import { checkBackup } from './validation/backup.ts';
import { checkMembers, checkOwnMember } from './validation/cluster-members.ts';
import {
  checkOwnPort,
  checkRecovery,
  checkRelations,
  checkSecret,
} from './validation/cross-checks.ts';
import { faultsError, formatFault } from './validation/fault.ts';
import { checkJoin } from './validation/joining.ts';
import { checkExtraPorts, extraPortsOf } from './validation/extra-ports.ts';
import { checkListeners } from './validation/listeners.ts';
import { MergedSettings } from './validation/merged-settings.ts';
import { Findings } from './validation/findings.ts';
import { checkShards, pinnedOf, zonesOf } from './validation/shards.ts';
import { checkTls, tlsOf } from './validation/tls.ts';
import { checkSkipCommands } from './validation/skip-commands.ts';

/** The sources of a configuration, weakest first. */
export interface ConfigurationSources {
  readonly file?: ConfigurationFile;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** The arguments without node and script (`process.argv.slice(2)`). */
  readonly argv: readonly string[];
  /**
   * Without these rules, parameters are allowed only in the section `parameters`, and they are not
   * checked.
   */
  readonly parameterRules?: ParameterRules;
}

/**
 * Merges defaults, file, environment and flags, in ascending precedence, and checks the result.
 *
 * @throws ConfigError `KIWI_CONFIG_INVALID` naming every fault, one per line: where, key, what was
 *   found, what is allowed.
 */
export function parseConfig(sources: ConfigurationSources): Configuration {
  const { file, env, argv, parameterRules = null } = sources;
  const findings = new Findings(parameterRules);
  if (file?.text.trim() === '') {
    findings.notice(file.name, null, 'the file is empty, so every setting has its default');
  }
  if (file !== undefined) (isRedisConf(file.text) ? readRedisConf : readTomlFile)(file, findings);
  readEnvironment(env, findings);
  readFlags(argv, findings);

  const merged = new MergedSettings(findings);
  checkRelations(merged);
  checkRecovery(merged);
  checkSkipCommands(merged);
  checkSecret(merged);
  checkBackup(merged);
  checkListeners(merged, findings);
  checkTls(merged);
  checkAccess(merged);
  const members = checkMembers(merged);
  const joinsAs = checkJoin(merged, members);
  const own = joinsAs === null ? checkOwnMember(merged, members) : null;
  if (own !== null) checkOwnPort(merged, own);
  checkShards(merged, members);
  checkExtraPorts(merged);
  if (announcesNobody(merged)) {
    const text = 'clients cannot connect to that, so the node announces the address it knows';
    findings.notice(merged.quote('cluster.announce_host'), null, text);
  }
  if (merged.faults.length > 0) throw faultsError(merged.faults);
  const parameters = [...findings.parameters];
  return {
    ...configurationOf(merged, members, joinsAs),
    parameters: Object.fromEntries(parameters.map(([name, { value }]) => [name, value])),
    settings: [
      ...merged.all,
      ...parameters.map(([name, { value, origin }]) => ({
        path: `parameters.${name}`,
        value,
        origin,
        secret: false,
      })),
    ],
    file: file?.name ?? null,
    notices: noticesOf(findings),
  };
}

/** "All interfaces" is an address to listen on, not one to connect to. */
function announcesNobody(merged: MergedSettings): boolean {
  return unspecifiedHosts.has(merged.string('cluster.announce_host'));
}

function noticesOf({ notices, unused }: Findings): readonly string[] {
  const texts = notices.map(formatFault);
  if (unused.size === 0) return texts;
  return [
    ...texts,
    `These directives of Redis have no effect and need none: ${[...unused].join(', ')}`,
  ];
}

function configurationOf(
  merged: MergedSettings,
  members: readonly MemberAddress[],
  joinsAs: MemberAddress | null,
): Omit<Configuration, 'file' | 'parameters' | 'settings' | 'notices'> {
  const enabled = merged.boolean('cluster.enabled');
  const nodeId = merged.integer('cluster.node_id');
  const dataDir = merged.string('cluster.data_dir');
  const dataDirectory = enabled ? join(dataDir, `node-${nodeId}`) : dataDir;
  return {
    server: serverOf(merged, members),
    tls: tlsOf(merged),
    cluster: {
      enabled,
      nodeId,
      members: enabled ? members : [],
      join: joinsAs === null ? [] : merged.list('cluster.join'),
      joinsAs,
      shards: merged.integer('cluster.shards'),
      pinnedDatabases: pinnedOf(merged),
      replicas: merged.integer('cluster.replicas'),
      zones: zonesOf(merged),
      dataDir,
      secret: merged.string('cluster.secret'),
      secretFile: merged.string('cluster.secret_file'),
      secretRequired: merged.boolean('cluster.secret_required'),
      heartbeatIntervalMs: merged.integer('cluster.heartbeat_interval_ms'),
      electionTimeoutMinMs: merged.integer('cluster.election_timeout_min_ms'),
      electionTimeoutMaxMs: merged.integer('cluster.election_timeout_max_ms'),
      busyTimeoutMs: merged.integer('cluster.busy_timeout_ms'),
      digestIntervalMs: merged.integer('cluster.digest_interval_ms'),
      announceHost: announcesNobody(merged) ? '' : merged.string('cluster.announce_host'),
      announcePort: merged.integer('cluster.announce_port'),
      recoverFromPeers: merged.boolean('cluster.recover_from_peers'),
      skipCommands: merged.list('cluster.skip_commands'),
      logEngine: merged.string('cluster.log_engine') as Configuration['cluster']['logEngine'],
    },
    raft: {
      entryBytesMax: merged.integer('raft.entry_bytes_max'),
      inflightBytesMax: merged.integer('raft.inflight_bytes_max'),
      uncommittedBytesMax: merged.integer('raft.uncommitted_bytes_max'),
      trailingPeers: merged.boolean('raft.trailing_peers'),
    },
    storage: { memoryBytes: merged.limit('storage.memory_bytes') },
    checkpoint: {
      logBytes: merged.integer('checkpoint.log_bytes'),
      trailingBytes: merged.integer('checkpoint.trailing_bytes'),
      intervalMs: merged.integer('checkpoint.interval_ms'),
      sendBytesPerSecond: merged.integer('checkpoint.send_bytes_per_second'),
    },
    backup: {
      target: merged.string('backup.target'),
      intervalMs: merged.integer('backup.interval_ms'),
      keepDays: merged.integer('backup.keep_days'),
      endpoint: merged.string('backup.endpoint'),
      region: merged.string('backup.region'),
      accessKey: merged.string('backup.access_key'),
      secretKey: merged.string('backup.secret_key'),
    },
    log: {
      level: merged.string('log.level') as Configuration['log']['level'],
      format: merged.string('log.format') as Configuration['log']['format'],
    },
    dataDirectory,
    machineDirectory: dataDirectory,
  };
}

function serverOf(
  merged: MergedSettings,
  members: readonly MemberAddress[],
): Configuration['server'] {
  return {
    port: merged.integer('server.port'),
    binding: merged.string('server.binding'),
    extraBindings: merged.list('server.extra_bindings'),
    tcp: merged.boolean('server.tcp'),
    raftPort: merged.integer('server.raft_port'),
    raftBinding: merged.string('server.raft_binding'),
    adminPort: merged.integer('server.admin_port'),
    adminBinding: merged.string('server.admin_binding'),
    ...extraPortsOf(merged, members),
    hostNames: merged.list('server.host_names'),
    publicMetrics: merged.boolean('server.public_metrics'),
    grpcReflection: merged.boolean('server.grpc_reflection'),
    protectedMode: merged.string(
      'server.protected_mode',
    ) as Configuration['server']['protectedMode'],
    requirepass: merged.string('server.requirepass'),
    masterauth: merged.string('server.masterauth'),
    masteruser: merged.string('server.masteruser'),
    skipUnsupported: merged.boolean('server.skip_unsupported'),
    aclFile: merged.string('server.acl_file'),
    users: usersOf(merged),
    aclPubsubDefault: merged.string(
      'server.acl_pubsub_default',
    ) as Configuration['server']['aclPubsubDefault'],
    renamedCommands: renamedCommandsOf(merged),
    maxclients: merged.integer('server.maxclients'),
    mode: merged.string('server.mode') as Configuration['server']['mode'],
    crossSlot: merged.string('server.cross_slot') as Configuration['server']['crossSlot'],
    readMode: merged.string('server.read_mode') as Configuration['server']['readMode'],
    requestTimeoutMs: merged.integer('server.request_timeout_ms'),
    tcpKeepaliveS: merged.integer('server.tcp_keepalive_s'),
    queryBufferBytesMax: merged.integer('server.query_buffer_bytes_max'),
    outputBufferBytesMax: merged.integer('server.output_buffer_bytes_max'),
    protoMaxBulkBytes: Math.min(merged.integer('server.proto_max_bulk_bytes'), stringBytesMax),
    maxmemoryBytes: merged.integer('server.maxmemory_bytes'),
    maxmemoryPolicy: merged.string('server.maxmemory_policy'),
    maxmemorySamples: merged.integer('server.maxmemory_samples'),
    lfuLogFactor: merged.integer('server.lfu_log_factor'),
    lfuDecayTimeMinutes: merged.integer('server.lfu_decay_time_minutes'),
    unixSocket: merged.string('server.unix_socket'),
    unixSocketPermissions: merged.string('server.unix_socket_permissions').replace(/^0$/, '700'),
    readonlyMaxAgeMs: merged.integer('server.readonly_max_age_ms'),
    sentinelName: merged.string('server.sentinel_name'),
    enableDebugCommand: merged.string(
      'server.enable_debug_command',
    ) as Configuration['server']['enableDebugCommand'],
  };
}
