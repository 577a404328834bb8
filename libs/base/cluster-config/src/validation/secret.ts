import { isLoopback } from '@kiwi/kernel';
import type { MemberAddress } from '../member-address.ts';
import { usersOf } from './cross-checks.ts';
import type { MergedSettings } from './merged-settings.ts';

const secret = 'cluster.secret';
const file = 'cluster.secret_file';

/** Ends each error that a missing secret causes. A reply has its lines in one. */
export const secretAdvice = [
  'Without a cluster secret, another program could pose as a member. Create one:',
  '  (umask 077; openssl rand -hex 32 > kiwi.secret)',
  'Copy that file to every member, and start each with it:',
  '  kiwi serve --cluster-secret-file=kiwi.secret ...',
  'Or give all members the same KIWI_CLUSTER_SECRET. See docs/operating/security.md.',
];

/**
 * Members trust each other with all data, so only an open cluster on one host may do without a
 * secret. Returns whether this node lacks one that it needs.
 */
export function checkSecret(merged: MergedSettings, own: MemberAddress | null): boolean {
  if (!merged.sound(secret, file)) return false;
  const given = [secret, file].filter((path) => merged.string(path) !== '');
  // With both, nobody could say which of them counts.
  if (given.length > 1) merged.refuse(file, `nothing when ${secret} is set`);
  if (given.length > 0 || !merged.boolean('cluster.enabled')) return false;
  const reason = reasonForSecret(merged, own);
  if (reason !== null) merged.refuse(secret, `a secret, or ${file}, if ${reason}`, 'no value');
  return reason !== null;
}

function reasonForSecret(merged: MergedSettings, own: MemberAddress | null): string | null {
  // A process runs commands in the name of any user for the others.
  if (merged.integer('cluster.shards') > 1) return merged.quote('cluster.shards');
  // A message must not quote these.
  const isSet = (path: string) => `${path} is set (${merged.origin(path).label})`;
  if (merged.string('server.requirepass') !== '') return isSet('server.requirepass');
  if (usersOf(merged).length > 0) return isSet('server.users');
  if (merged.string('server.acl_file') !== '') return merged.quote('server.acl_file');
  const exposed = raftBindingsOf(merged, own).find((path) => {
    const hosts = path === 'server.extra_bindings' ? merged.list(path) : [merged.string(path)];
    return !hosts.every((host) => isLoopback(host.replace(/^-/, '')));
  });
  return exposed === undefined ? null : merged.quote(exposed);
}

/** The settings with the hosts on which the node accepts members. */
function raftBindingsOf(merged: MergedSettings, own: MemberAddress | null): readonly string[] {
  const main = ['server.binding', 'server.extra_bindings'];
  const port = merged.integer('server.raft_port');
  if (port === 0 || merged.string('server.raft_binding') === '') return main;
  // The main port serves gRPC too if the others know this node by it.
  return own?.port === port ? ['server.raft_binding'] : ['server.raft_binding', ...main];
}
