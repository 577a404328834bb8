import type { Keyspace } from '@kiwi/keyspace';
import type { MemberSizes } from '@kiwi/membership';
import { SlotTable } from '@kiwi/sharding';
import { restartAdvice } from '../room/machine-fit.ts';
import { answerOf, mixedPart, mixedRefusals, nothingFor } from './assessment.ts';
import type { AssessmentHost } from './assessment.ts';
import { shareOf } from './progress.ts';
import type { ReshardingPort } from './resharding-routes.ts';
import { sizeOf } from './slot-survey.ts';

/** A node without shards cannot change their number, but it says how to get there. */
export function withoutShards(
  { keyspace, sizes }: { readonly keyspace: Keyspace; readonly sizes: MemberSizes },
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
      const refusals = [{ code: 'no_shards', message } as const, ...mixedRefusals(mixed, request)];
      return answerOf({ ...nothingFor(1, shards), ...mixedPart(mixed), refusals }, request);
    },
  };
}
