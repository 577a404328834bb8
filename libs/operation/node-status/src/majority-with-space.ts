import type { GrpcRemoteNodes } from '@kiwi/admin-api';
import type { ClusterView } from '@kiwi/membership';

/** Whether a majority of the voters answers and has space on its disks, without this node. */
export async function hasMajorityWithSpace(
  { members, self }: Pick<ClusterView, 'members' | 'self'>,
  remote: Pick<GrpcRemoteNodes, 'identify'>,
): Promise<boolean> {
  const voters = members.filter(({ role }) => role === 'voter');
  const others = voters.filter(({ id }) => id !== self.id);
  const answers = await Promise.all(
    others.map(async ({ id, address }) => {
      const identity = await remote.identify(address).catch(() => null);
      return identity?.nodeId === id && identity.lacksSpace !== true;
    }),
  );
  return answers.filter(Boolean).length > voters.length / 2;
}
