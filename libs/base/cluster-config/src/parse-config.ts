import { join } from 'node:path';
import type { Configuration } from './configuration.ts';
import { unspecifiedHosts } from './member-address.ts';
import type { MemberAddress } from './member-address.ts';
import type { ParameterRules } from './sources/findings.ts';
import { isRedisConf } from './redis/redis-conf.ts';
import { stringBytesMax } from './schema/sections/server.ts';
import { readFlags } from './sources/command-line.ts';
import { readDefaults, readEnvironment } from './sources/environment.ts';
import { readRedisConf } from './sources/named-value.ts';
import { firstEncodingFault } from './sources/text-encoding.ts';
import { readTomlFile } from './sources/toml-file.ts';
import type { ConfigurationFile } from './sources/toml-file.ts';
import { assumeNodeId } from './validation/any-node.ts';
import { deriveClusterMode } from './validation/cluster-mode.ts';
import {
  checkAccess,
  checkBackup,
  checkOwnPort,
  checkRecovery,
  checkRelations,
  checkSkipCommands,
  renamedCommandsOf,
  usersOf,
} from './validation/cross-checks.ts';
import { checkJoin, checkMembers, checkOwnMember } from './validation/members.ts';
import { faultsError, Findings, formatFault } from './sources/findings.ts';
import { checkExtraPorts, checkListeners, extraPortsOf } from './validation/ports.ts';
import { MergedSettings } from './validation/merged-settings.ts';
import { checkPreferredLeaders } from './validation/preferred-leaders.ts';
import { checkSecret, secretAdvice } from './validation/secret.ts';
import { checkShards, pinnedOf, zonesOf } from './validation/shards.ts';
import { checkTls, plainClientsNotice, protocolsOf } from './validation/tls.ts';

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
  /**
   * Whether a client reads the settings of a running node. That node's flags and variables may
   * complete them, so they need not agree with each other, and `cluster.node_id` may be missing.
   */
  readonly isForClient?: boolean;
}

/**
 * Merges defaults, file, environment and flags, in ascending precedence, and checks the result.
 *
 * @throws ConfigError `KIWI_CONFIG_INVALID` naming every fault, one per line: where, key, what was
 *   found, what is allowed.
 */
export function parseConfig(sources: ConfigurationSources): Configuration {
  const { file, env, argv, parameterRules = null, isForClient = false } = sources;
  const findings = new Findings(parameterRules);
  if (file !== undefined) checkEncoding(file, findings);
  readDefaults(env, findings);
  if (file?.text.trim() === '') {
    findings.notice(file.name, null, 'the file is empty, so every setting has its default');
  }
  const isRedisFile = file !== undefined && isRedisConf(file.text);
  if (file !== undefined) (isRedisFile ? readRedisConf : readTomlFile)(file, findings);
  readEnvironment(env, findings);
  readFlags(argv, findings);

  const merged = new MergedSettings(findings);
  deriveClusterMode(merged, isRedisFile);
  checkBackup(merged);
  const members = checkMembers(merged);
  const ofSingleValues = [...merged.faults];
  checkRelations(merged);
  checkRecovery(merged);
  checkSkipCommands(merged);
  checkListeners(merged, findings);
  checkTls(merged, isForClient);
  checkAccess(merged);
  if (isForClient) assumeNodeId(merged, members);
  const joinsAs = checkJoin(merged, members);
  const own = joinsAs === null ? checkOwnMember(merged, members) : null;
  if (own !== null) checkOwnPort(merged, own);
  const lacksSecret = checkSecret(merged, joinsAs ?? own);
  checkShards(merged, members);
  checkPreferredLeaders(merged);
  checkExtraPorts(merged);
  if (announcesNobody(merged)) {
    const text = 'clients cannot connect to that, so the node announces the address it knows';
    findings.notice(merged.quote('cluster.announce_host'), null, text);
  }
  const faults = isForClient ? ofSingleValues : merged.faults;
  const ofTls = [plainClientsNotice(merged) ?? []].flat();
  findings.notices.push(...ofTls);
  if (faults.length > 0) {
    const advice = [...ofTls.map(formatFault), ...(lacksSecret ? secretAdvice : [])];
    throw faultsError(faults, isForClient ? [] : advice);
  }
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
    ...overriddenDataDirOf(merged, findings),
    notices: noticesOf(findings),
  };
}

/** Any other fault of such a file would only mislead. */
function checkEncoding({ name, text }: ConfigurationFile, findings: Findings): void {
  const found = firstEncodingFault(text);
  if (found === null) return;
  findings.refuse(`${name}:${found.line}`, null, `the file ${found.fault}`);
  throw faultsError(findings.faults, []);
}

function overriddenDataDirOf(merged: MergedSettings, { values }: Findings) {
  const path = 'cluster.data_dir';
  const first = values.find((one) => one.path === path);
  const isOverridden = first?.origin.kind === 'default' && merged.origin(path).kind === 'file';
  return isOverridden ? { overriddenDataDir: String(first.value) } : {};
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
  const { server, tls, cluster, ...others } = merged.values;
  const { enabled, dataDir, nodeId } = cluster;
  const dataDirectory = enabled ? join(dataDir, `node-${nodeId}`) : dataDir;
  return {
    ...others,
    server: {
      ...server,
      ...extraPortsOf(merged, members),
      users: usersOf(merged),
      renamedCommands: renamedCommandsOf(merged),
      protoMaxBulkBytes: Math.min(server.protoMaxBulkBytes, stringBytesMax),
      unixSocketPermissions: server.unixSocketPermissions.replace(/^0$/, '700'),
    },
    tls: { ...tls, protocols: protocolsOf(merged) },
    cluster: {
      ...cluster,
      members: enabled ? members : [],
      join: joinsAs === null ? [] : cluster.join,
      joinsAs,
      pinnedDatabases: pinnedOf(merged),
      preferredLeaders: enabled ? cluster.preferredLeaders.map(Number) : [],
      zones: zonesOf(merged),
      announceHost: announcesNobody(merged) ? '' : cluster.announceHost,
    },
    dataDirectory,
    machineDirectory: dataDirectory,
  };
}
