import { ClusterError } from './cluster-error.ts';
import type { ClusterRequest, Switchover } from './cluster-request.ts';

/** The largest node id: an unsigned 32-bit integer. */
const nodeIdMax = 0xffff_ffff;

const syntax = /^(?:\[([0-9a-fA-F:.]+)\]|([^\s:[\]/]+)):(\d{1,5})$/;
const unspecified = new Set(['0.0.0.0', '::', '*']);

/** Whether the text is `host:port` with a host that another machine may be able to dial. */
export function isPeerAddress(address: string): boolean {
  const match = syntax.exec(address);
  return match !== null && match[3] !== '0' && !unspecified.has(match[1] ?? match[2] ?? '');
}

/**
 * @throws ClusterError `invalid_request` unless the address is `host:port`, with IPv6 in brackets,
 *   and peers can dial it
 */
export function checkPeerAddress(address: unknown): string {
  const match = typeof address === 'string' ? syntax.exec(address) : null;
  const port = Number(match?.[3]);
  if (match === null || port < 1 || port > 65535) {
    const found = JSON.stringify(address) ?? 'nothing';
    throw invalid(`address must be "host:port", IPv6 as "[::1]:7379"; found ${found}`);
  }
  const host = match[1] ?? match[2] ?? '';
  if (unspecified.has(host))
    throw invalid(`peers cannot connect to "${host}"; name a real address`);
  return match[0];
}

/** @throws ClusterError `invalid_request` unless the value is a node id */
export function checkNodeId(nodeId: unknown): number {
  if (typeof nodeId !== 'number' || !Number.isInteger(nodeId) || nodeId < 1 || nodeId > nodeIdMax) {
    const found = JSON.stringify(nodeId) ?? 'nothing';
    throw invalid(`node_id must be a whole number from 1 to ${nodeIdMax}; found ${found}`);
  }
  return nodeId;
}

/** @throws ClusterError `invalid_request` unless the value is a list of different node ids */
export function checkVoters(voters: unknown): number[] {
  const ids = Array.isArray(voters) ? voters.map(checkNodeId) : [];
  if (ids.length > 0 && new Set(ids).size === ids.length) return ids;
  throw invalid(`voters must be a list of different ids; found ${JSON.stringify(voters)}`);
}

function invalid(message: string): ClusterError {
  return new ClusterError('invalid_request', message);
}

type AddMember = Extract<ClusterRequest, { type: 'addMember' }>;
type TransferLeader = Extract<ClusterRequest, { type: 'transferLeader' }>;
type RemoveMember = Extract<ClusterRequest, { type: 'removeMember' }>;

/** Parses the body of `POST /cluster/join`. @throws ClusterError `invalid_request` */
export function readJoin(body: unknown): AddMember {
  const fields = fieldsOf(body, ['address', 'node_id']);
  const nodeId = fields['node_id'];
  return {
    type: 'addMember',
    nodeId: nodeId === undefined || nodeId === null ? null : checkNodeId(nodeId),
    address: checkPeerAddress(fields['address']),
    promote: true,
  };
}

/** Parses the body of `POST /cluster/leave`. @throws ClusterError `invalid_request` */
export function readLeave(body: unknown): RemoveMember {
  return { type: 'removeMember', nodeId: checkNodeId(fieldsOf(body, ['node_id'])['node_id']) };
}

/** Parses the body of `POST /cluster/transfer`. @throws ClusterError `invalid_request` */
export function readTransfer(body: unknown): TransferLeader {
  const nodeId = fieldsOf(body, ['node_id'])['node_id'];
  const isOpen = nodeId === undefined || nodeId === null;
  return { type: 'transferLeader', target: isOpen ? null : checkNodeId(nodeId) };
}

/** Parses the body of `POST /cluster/switchover`. @throws ClusterError `invalid_request` */
export function readSwitchover(body: unknown): Switchover {
  const { voters, dry_run: dryRun = false } = fieldsOf(body, ['voters', 'dry_run']);
  if (typeof dryRun !== 'boolean') throw invalid('dry_run must be true or false');
  return { type: 'switchover', voters: checkVoters(voters), dryRun };
}

function fieldsOf(body: unknown, known: readonly string[]): Record<string, unknown> {
  const list = known.map((name) => `"${name}"`).join(' and ');
  if (typeof body !== 'object' || body === null || Array.isArray(body)) {
    throw new ClusterError('invalid_request', `the body must be a JSON object with ${list}`);
  }
  const unknown = Object.keys(body).find((name) => !known.includes(name));
  if (unknown !== undefined) {
    const text = `"${unknown}" is not known here, only ${list}`;
    throw new ClusterError('invalid_request', text);
  }
  return body as Record<string, unknown>;
}
