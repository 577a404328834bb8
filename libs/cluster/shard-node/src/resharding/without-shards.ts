import type { Keyspace } from '@kiwi/keyspace';
import type { MemberSizes } from '@kiwi/membership';
import type { Membership } from '@kiwi/raft-core';
import { machineIdMax, SlotTable } from '@kiwi/sharding';
import { restartAdvice } from '../capacity/machine-fit.ts';
import { answerOf, mixedPart, mixedRefusals, nothingFor } from './assessment.ts';
import type { AssessmentHost } from './assessment.ts';
import { shareOf } from './progress.ts';
import type { ReshardingPort } from './resharding-routes.ts';
import { sizeOf } from './slot-survey.ts';

interface PlainNode {
  readonly keyspace: Keyspace;
  readonly sizes: Pick<MemberSizes, 'voters'>;
  readonly raft: { readonly membership: Pick<Membership, 'members'> };
}

/** A node without shards cannot change their number, but it says how to get there. */
export function withoutShards(
  { keyspace, sizes, raft }: PlainNode,
  pinning: Pick<AssessmentHost, 'mixedCalls'>,
): ReshardingPort {
  const progress = () => {
    const shards = [shareOf(SlotTable.founding(1), 0, sizeOf(keyspace))];
    return Promise.resolve({ change: null, shards });
  };
  return {
    progress,
    stop: progress,
    async start(request) {
      const { shards } = request;
      if (shards === 1) return answerOf(nothingFor(1, 1), request);
      const mixed = await pinning.mixedCalls();
      const advice = restartAdvice(
        `Restart each node in turn with cluster.shards = ${shards} (--shards ${shards})`,
        new Map(sizes.voters.map((one) => [`node ${one.id}`, { ...one, processes: shards }])),
      );
      const message = `This node runs one process, and each shard needs its own. ${advice}. Several nodes also need cluster.secret_file. Then repeat the command.`;
      const refusals = [
        ...idRefusals(raft.membership),
        { code: 'no_shards', message } as const,
        ...mixedRefusals(mixed, request),
      ];
      return answerOf({ ...nothingFor(1, shards), ...mixedPart(mixed), refusals }, request);
    },
  };
}

function idRefusals({ members }: Pick<Membership, 'members'>) {
  const ids = members.map(({ id }) => id).filter((id) => Number(id) > machineIdMax);
  const message = `Shards need node ids up to ${machineIdMax}, so no node would start with them. Before any restart, replace these members by ones with lower ids (docs/operating/members.md): ${ids.join(', ')}.`;
  return ids.length === 0 ? [] : [{ code: 'machines', message } as const];
}
