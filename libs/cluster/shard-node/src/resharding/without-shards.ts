import type { Keyspace } from '@kiwi/keyspace';
import { SlotTable } from '@kiwi/sharding';
import { answerOf, mixedPart, mixedRefusals, nothingFor } from './assessment.ts';
import type { AssessmentHost } from './assessment.ts';
import { shareOf } from './progress.ts';
import type { ReshardingPort } from './resharding-routes.ts';
import { sizeOf } from './slot-survey.ts';

/** A node without shards cannot change their number, but it says how to get there. */
export function withoutShards(
  keyspace: Keyspace,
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
      const message = `This node runs one process, and each shard needs its own. Restart each node in turn with cluster.shards = ${shards} (--shards ${shards}), which moves nothing. Several nodes also need cluster.secret_file. Then repeat the command.`;
      const refusals = [{ code: 'no_shards', message } as const, ...mixedRefusals(mixed, request)];
      return answerOf({ ...nothingFor(1, shards), ...mixedPart(mixed), refusals }, request);
    },
  };
}
