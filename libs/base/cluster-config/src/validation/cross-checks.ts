import type { ServerConfiguration } from '../configuration.ts';
import type { MemberAddress } from '../member-address.ts';
import { splitWords } from '../redis/redis-conf.ts';
import { isWeaker } from '../sources/findings.ts';
import type { MergedSettings } from './merged-settings.ts';

/** Checks the relations between time-outs, between limits and between ports. */
export function checkRelations(merged: MergedSettings): void {
  const heartbeat = 'cluster.heartbeat_interval_ms';
  const electionMin = 'cluster.election_timeout_min_ms';
  const electionMax = 'cluster.election_timeout_max_ms';
  if (merged.sound(heartbeat, electionMin)) {
    const least = 2 * merged.integer(heartbeat);
    if (merged.integer(electionMin) < least) {
      merged.refuse(electionMin, `at least ${least}, twice ${merged.quote(heartbeat)}`);
    }
  }
  atMost(merged, electionMin, electionMax);
  atMost(merged, 'raft.entry_bytes_max', 'raft.inflight_bytes_max');
  atMost(merged, 'raft.inflight_bytes_max', 'raft.uncommitted_bytes_max');
  const raftPort = 'server.raft_port';
  const adminPort = 'server.admin_port';
  if (merged.sound(raftPort, adminPort) && merged.integer(raftPort) !== 0) {
    const taken = merged.integer(raftPort) === merged.integer(adminPort);
    if (taken) merged.refuse(adminPort, `a port other than ${merged.quote(raftPort)}`);
  }
}

function atMost(merged: MergedSettings, smaller: string, larger: string): void {
  if (!merged.sound(smaller, larger) || merged.integer(smaller) <= merged.integer(larger)) return;
  merged.refuse(smaller, `at most ${merged.quote(larger)}`);
}

/** A standalone node has no peers that have its data. Without this check it would start empty. */
export function checkRecovery(merged: MergedSettings): void {
  const recover = 'cluster.recover_from_peers';
  const enabled = 'cluster.enabled';
  if (!merged.sound(recover, enabled)) return;
  if (!merged.boolean(recover) || merged.boolean(enabled)) return;
  merged.refuse(
    recover,
    `false when ${merged.quote(enabled)}; a standalone node has no peers to recover from, ` +
      'so restore a backup of its data directory (docs/operating/backup.md)',
  );
}

/**
 * The other members connect to the port of this node's entry in `cluster.members`. So this must be
 * `server.port`, `server.raft_port`, or a port that is mapped (`cluster.announce_port`). The entry
 * overrides a `server.port` that was not set, or that comes from a weaker source than
 * `cluster.node_id`: for example the file's port when `--node-id` names another member.
 */
export function checkOwnPort(merged: MergedSettings, own: MemberAddress): void {
  const port = 'server.port';
  const raftPort = 'server.raft_port';
  const announcePort = 'cluster.announce_port';
  if (!merged.sound(port, raftPort, announcePort)) return;
  const listensOn = [port, raftPort, announcePort].map((path) => merged.integer(path));
  if (listensOn.includes(own.port) && merged.integer(raftPort) === 0) return;
  if (merged.integer(raftPort) === own.port || merged.integer(announcePort) === own.port) return;
  const entry = `"${own.id}:${own.address}" in cluster.members`;
  if (merged.integer(raftPort) !== 0) {
    merged.refuse(raftPort, `${own.port}, the port of ${entry}`);
    return;
  }
  if (isWeaker(merged.origin(port), merged.origin('cluster.node_id'))) {
    const origin = { kind: 'member', label: `cluster.members (node ${own.id})` } as const;
    merged.override({ path: port, value: own.port, origin });
    return;
  }
  merged.refuse(
    port,
    `${own.port}, the port of ${entry}; omit server.port, or set server.raft_port = ${own.port} ` +
      `for a separate Raft port, or set cluster.announce_port = ${own.port} if that port is mapped to this one`,
  );
}

/** An id with a typing error would skip nothing, and the node would hang again. */
export function checkSkipCommands(merged: MergedSettings): void {
  const path = 'cluster.skip_commands';
  if (!merged.sound(path)) return;
  if (merged.list(path).every((id) => /^[1-9]\d{0,15}-[1-9]\d{0,15}-[\da-f]{8}$/.test(id))) return;
  merged.refuse(path, 'ids of commands as the nodes report them, such as 1234-7-9f3a01bc');
}

/** A password in a URL would show in `--print-config` and in logs, and no store takes it there. */
export function checkBackup(merged: MergedSettings): void {
  const urls = [
    ['backup.endpoint', /@/],
    ['backup.target', /^[a-z0-9]+:\/\/[^/]*@/i],
  ] as const;
  for (const [path, credentials] of urls) {
    if (!credentials.test(merged.string(path))) continue;
    const allowed = 'a URL without them; the keys are backup.access_key and backup.secret_key';
    merged.refuse(path, allowed, 'a URL with a name or password');
  }
}

const users = 'server.users';
const renamed = 'server.renamed_commands';

/** The line that Redis and Valkey write for a default user that nobody has changed. */
const openDefault = /^default on (sanitize-payload |nopass )+~\* (&\* )?(alldbs )?\+@all$/;

/**
 * Checks the form of users and renamed commands. The server checks their content, because it knows
 * the commands. No fault quotes an entry, which may hold a password.
 */
export function checkAccess(merged: MergedSettings): void {
  for (const [i, words] of linesOf(merged, users).entries()) {
    if (words.length === 0) merged.refuse(users, 'a name and its rules', `entry ${i + 1}`);
  }
  for (const [i, [name = '', ...others]] of linesOf(merged, renamed).entries()) {
    if (/^[\w.-]+$/.test(name) && others.length <= 1) continue;
    merged.refuse(renamed, 'a command, and at most one new name', `entry ${i + 1}`);
  }
  if (usersOf(merged).length > 0 && merged.string('server.acl_file') !== '') {
    const allowed = `none if ${merged.quote('server.acl_file')}; move them into that file`;
    merged.refuse(users, allowed, 'users');
  }
}

export function usersOf(merged: MergedSettings): ServerConfiguration['users'] {
  const lines = linesOf(merged, users);
  return lines.every((words) => openDefault.test(words.join(' '))) && lines.length < 2 ? [] : lines;
}

export function renamedCommandsOf(merged: MergedSettings): ServerConfiguration['renamedCommands'] {
  return linesOf(merged, renamed).map(([name = '', newName = '']) => [name, newName]);
}

/** An entry whose quotes do not balance has no words. */
function linesOf(merged: MergedSettings, path: string): readonly (readonly string[])[] {
  return merged.list(path).map((line) => splitWords(line, false) ?? []);
}
