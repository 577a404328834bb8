import type { MemberStatus } from '../admin-port.ts';
import type { ClusterAnswer, ClusterRequest, NewMember } from '../cluster/cluster-request.ts';

/**
 * Messages of admin.proto in the format of the gRPC library: camel case, missing optional fields
 * omitted.
 */
export interface MemberMessage {
  readonly nodeId: number;
  readonly address: string;
  readonly role: string;
  readonly health: string;
  readonly isLeader: boolean;
  readonly isSelf: boolean;
  readonly matchIndex?: number;
}

export interface TransferLeaderMessage {
  readonly nodeId?: number;
}

export interface AddLearnerMessage {
  readonly nodeId?: number;
  readonly address: string;
  readonly promote: boolean;
}

export interface NodeMessage {
  readonly nodeId: number;
}

export interface RebuildNodeMessage extends NodeMessage {
  readonly onlyIfSpare: boolean;
}

export type ChangeMembershipMessage = Omit<
  Extract<ClusterRequest, { type: 'changeMembership' }>,
  'type'
>;

export function memberMessage(member: MemberStatus): MemberMessage {
  const { nodeId, address, role, health, isLeader, isSelf, matchIndex } = member;
  const known = { nodeId, address, role, health, isLeader, isSelf };
  return matchIndex === null ? known : { ...known, matchIndex };
}

const methods: Readonly<Record<ClusterRequest['type'], string>> = {
  initialize: 'Initialize',
  transferLeader: 'TransferLeader',
  addMember: 'AddLearner',
  removeMember: 'RemoveNode',
  rebuildMember: 'RebuildNode',
  changeMembership: 'ChangeMembership',
  switchover: 'Switchover',
};

/** The method and the message for a request. */
export function messageOfRequest(request: ClusterRequest): { method: string; message: object } {
  const { type, ...fields } = request;
  const named = request.type === 'transferLeader' ? { nodeId: request.target } : fields;
  const present = Object.entries(named).filter(([, value]) => value !== null);
  return { method: methods[type], message: Object.fromEntries(present) };
}

/** The answer contained in the response to a request. */
export function answerOfResponse(request: ClusterRequest, response: unknown): ClusterAnswer {
  if (request.type !== 'addMember') return null;
  const { nodeId, address, isStandby } = response as NewMember;
  return { nodeId, address, ...(isStandby && { isStandby }) };
}
