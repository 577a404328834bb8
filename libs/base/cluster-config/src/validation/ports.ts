import type { ExtraPort, ServerConfiguration } from '../configuration.ts';
import { hostForm } from '../member-address.ts';
import type { MemberAddress } from '../member-address.ts';
import { isWeaker } from '../sources/findings.ts';
import type { Findings } from '../sources/findings.ts';
import type { MergedSettings } from './merged-settings.ts';

const port = 'server.port';
const tlsPort = 'tls.port';
const tcp = 'server.tcp';
const clients = 'tls.clients';
const asked = 'tls.client_certificates';

/** Decides where the node listens. It opens nothing that the same settings close in Redis. */
export function checkListeners(merged: MergedSettings, findings: Findings): void {
  checkExtraBindings(merged);
  checkOwnBinding(merged, 'server.raft_binding', 'server.raft_port');
  checkOwnBinding(merged, 'server.admin_binding', 'server.admin_port');
  if (!merged.sound(port, tlsPort)) return;
  const isClosed = merged.integer(port) === 0 && findings.redisPorts.has(merged.origin(port));
  if (merged.integer(tlsPort) !== 0) {
    merged.imply(asked, 'required', tlsPort);
    const isUnset = merged.integer(port) === 0 || merged.origin(port).kind === 'default';
    if (isUnset) serveOnlyTls(merged);
    else checkBothPorts(merged, findings);
  } else if (isClosed && merged.string('server.unix_socket') !== '') {
    merged.imply(tcp, false, port);
  } else if (isClosed && merged.origin(port).kind === 'file' && findings.isRedisConf) {
    merged.refuse(port, 'a port, unless unixsocket or tls-port is set');
  }
  if (merged.boolean(tcp)) return;
  if (merged.string('server.unix_socket') === '') {
    merged.refuse('server.unix_socket', `a path if ${merged.quote(tcp)}`);
  }
  if (hasMembers(merged))
    merged.refuse(tcp, 'true, and a port, because members and shards use TCP');
}

function hasMembers(merged: MergedSettings): boolean {
  return merged.boolean('cluster.enabled') || merged.integer('cluster.shards') > 1;
}

function checkExtraBindings(merged: MergedSettings): void {
  const path = 'server.extra_bindings';
  const origin = merged.origin('server.binding');
  if (merged.list(path).length > 0 && isWeaker(merged.origin(path), origin)) {
    merged.override({ path, value: [], origin });
  }
  for (const address of merged.list(path)) {
    if (hostForm.pattern.test(address.replace(/^-/, ''))) continue;
    merged.refuse(path, hostForm.text, JSON.stringify(address));
  }
}

/** Without a port of its own, a protocol is served on every address of the main port. */
function checkOwnBinding(merged: MergedSettings, binding: string, ownPort: string): void {
  if (!merged.sound(binding, ownPort) || merged.integer(ownPort) !== 0) return;
  const main = [merged.string('server.binding'), ...merged.list('server.extra_bindings')];
  if (['', main.join(' ')].includes(merged.string(binding))) return;
  merged.refuse(ownPort, `a port if ${merged.quote(binding)}`);
}

/** The port for TLS becomes the main port. */
function serveOnlyTls(merged: MergedSettings): void {
  const origin = merged.origin(tlsPort);
  merged.imply(clients, 'required', tlsPort);
  if (merged.string(clients) !== 'required') {
    merged.refuse(clients, `"required" if ${merged.quote(tlsPort)} is the only port`);
  }
  merged.override({ path: port, value: merged.integer(tlsPort), origin });
  merged.override({ path: tlsPort, value: 0, origin });
}

function checkBothPorts(merged: MergedSettings, findings: Findings): void {
  const distance = merged.integer(tlsPort) - merged.integer(port);
  if (distance >= 0 && distance < merged.integer('cluster.shards')) {
    merged.refuse(tlsPort, `a port that ${merged.quote(port)} and its shards do not use`);
  } else if (merged.string(clients) !== 'required') {
    const text = 'this port serves clients without TLS and without a certificate; 0 closes it';
    findings.notice(merged.origin(port).label, port, text);
  }
}

const clusterPort = 'server.cluster_port';
const replicaPort = 'server.replica_port';
const mainPort = 'server.port';
const shards = 'cluster.shards';
const ownPorts = [
  mainPort,
  'server.raft_port',
  'server.admin_port',
  'tls.port',
  clusterPort,
  replicaPort,
];
const automatic = -1;
const portMax = 65_535;

/** Checks the ports for cluster clients and for replicas, if somebody has set them. */
export function checkExtraPorts(merged: MergedSettings): void {
  if (!merged.sound(shards, ...ownPorts)) return;
  const count = merged.integer(shards);
  for (const path of [clusterPort, replicaPort]) {
    const port = merged.integer(path);
    if (port <= 0) continue;
    const near = ownPorts.slice(0, ownPorts.indexOf(path)).find((other) => {
      const taken = merged.integer(other);
      return taken > 0 && Math.abs(taken - port) < count;
    });
    if (port + count - 1 > portMax) {
      merged.refuse(path, `a port up to ${portMax + 1 - count} if ${merged.quote(shards)}`);
    } else if (near !== undefined) {
      const distance = count === 1 ? 'other than' : `at least ${count} away from`;
      merged.refuse(path, `a port ${distance} ${merged.quote(near)}`);
    }
  }
}

/** An automatic port gives way to every port that the configuration names on this host. */
export function extraPortsOf(
  merged: MergedSettings,
  members: readonly MemberAddress[],
): Pick<ServerConfiguration, 'clusterPort' | 'replicaPort'> {
  const port = merged.integer(mainPort);
  const count = merged.integer(shards);
  const own = members.find(({ id }) => id === merged.integer('cluster.node_id'));
  const ofHost = members.filter(({ host }) => host === own?.host).map((member) => member.port);
  const named = [...ownPorts.map((path) => merged.integer(path)), ...ofHost].filter((n) => n > 0);
  // Nobody has mapped an automatic port, so clients could not reach it.
  const isMapped = ![0, port].includes(merged.integer('cluster.announce_port'));
  const choose = (path: string, wanted: number, taken: readonly number[]): ExtraPort => {
    const set = merged.integer(path);
    if (set !== automatic) return { port: set, isAutomatic: false };
    const isFree = !isMapped && taken.every((other) => Math.abs(other - wanted) >= count);
    return { port: isFree ? wanted : 0, isAutomatic: true };
  };
  const needsClusterPort = count > 1 && merged.string('server.mode') === 'proxy';
  const clusterPortOf = (main: number) =>
    needsClusterPort ? automaticClusterPort(main, count) : 0;
  const forReplica = merged.boolean('cluster.enabled') ? automaticReplicaPort(port, count) : 0;
  const forCluster = choose(clusterPort, clusterPortOf(port), named);
  return {
    // The port may be set before the node has shards.
    clusterPort: count > 1 ? forCluster : { ...forCluster, port: 0 },
    replicaPort: choose(replicaPort, forReplica, [...named, ...ofHost.map(clusterPortOf)]),
  };
}

/** Systems give the ports from here on to outgoing connections. */
const firstEphemeralPort = 32_768;

/** A machine cannot start without this port, so it stays clear of the ephemeral ones if it can. */
function automaticClusterPort(mainPort: number, shards: number): number {
  return mainPort + (mainPort + 10_000 + shards <= firstEphemeralPort ? 10_000 : -10_000);
}

function automaticReplicaPort(mainPort: number, shards: number): number {
  return mainPort + (mainPort + 20_000 + shards - 1 <= portMax ? 20_000 : -20_000);
}
