import type { Member, RaftNode } from '@kiwi/raft-core';
import type { GrpcTransport } from '@kiwi/raft-transport';
import { connectedAddressOf, lookFor } from './addresses.ts';
import { isChanging } from './member-list.ts';
import type { MemberReply, MemberRequest } from './member-messages.ts';
import { memberIdOf } from './node-id.ts';

/**
 * How a leader decides a request about membership. An exception means: ask again later.
 * @param outvoted the nodes that have diverged, whose verdict a new directory must not inherit
 */
export async function decide(
  request: MemberRequest,
  node: RaftNode,
  transport: GrpcTransport,
  outvoted: readonly string[],
): Promise<MemberReply> {
  const { clusterId } = transport;
  if (request.type !== 'join' && request.clusterId !== clusterId) {
    throw new Error('it belongs to another cluster, which only an empty directory can join');
  }
  if (request.type === 'return')
    lookFor(transport, { id: request.nodeId, address: request.address });
  // A deposed leader may not know the newest members, and would tell one that it is removed.
  if (node.role === 'leader') await node.readIndex();
  const { status } = node;
  const { id: ownId, role, leader, membership } = status;
  const { members } = membership;
  if (role !== 'leader') {
    const address =
      connectedAddressOf(transport, leader) ?? members.find(({ id }) => id === leader)?.address;
    const reason = leader === null ? 'it knows no leader' : 'it does not lead';
    return { type: 'later', reason, leader: address };
  }
  if (isChanging(status)) throw new Error('another change of the members is in progress');

  const runs = ({ id }: Member) => id === ownId || connectedAddressOf(transport, id) !== null;
  const assertStopped = (member: Member) => {
    if (runs(member)) throw new Error(`${memberIdOf(member.id)} still runs at ${member.address}`);
  };
  const { nodeId: id } = request;
  const known = members.find((member) => member.id === id);
  if (request.type === 'remove') {
    if (known === undefined) return { type: 'done', clusterId };
    const voters = members.filter((member) => member !== known && member.role === 'voter');
    if (2 * voters.filter(runs).length <= voters.length) {
      return { type: 'refused', reason: 'the other members would have no running majority' };
    }
    // The next leader removes this one, so writes pause for a moment only.
    if (id === ownId) await node.transferLeadership();
    if (id === ownId) throw new Error('it has handed over the lead');
    await node.remove(id);
  } else if (known !== undefined) {
    const { address } = request;
    if (known.address === address) return { type: 'done', clusterId };
    if (id !== ownId && connectedAddressOf(transport, id) !== address) assertStopped(known);
    const readdress = [{ id, address }];
    const rival = members.find((member) => member.address === address);
    if (rival !== undefined) {
      if (rival.id === ownId || connectedAddressOf(transport, rival.id) === address) {
        assertStopped(rival);
      }
      // Addresses are unique, so the former owner holds the vacant one until it tells its own.
      readdress.push({ id: rival.id, address: known.address });
    }
    await node.changeMembership({ readdress });
  } else if (request.type === 'return') {
    return { type: 'removed', reason: 'the cluster has removed this member' };
  } else {
    const { address } = request;
    const former = members.find((member) => memberIdOf(member.id) === memberIdOf(id));
    const rival = members.find((member) => member !== former && member.address === address);
    if (rival !== undefined) {
      return { type: 'refused', reason: `${memberIdOf(rival.id)} has the address ${address}` };
    }
    if (former !== undefined) {
      assertStopped(former);
      const isRecorded = membership.directories?.records.some((it) => it.member === former.id);
      // Raft then keeps the former directory as the voter until the new one has caught up.
      if (isRecorded && !outvoted.includes(former.id))
        return { type: 'done', clusterId, formerNodeId: former.id };
      await node.remove(former.id);
    }
    await node.addLearner({ id, address }, { promoteWhenCaughtUp: true });
  }
  return { type: 'done', clusterId };
}
