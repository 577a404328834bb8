import { AdminClient } from './admin-client.ts';
import type { NodeStatus } from './admin-client.ts';
import type { Target } from './target.ts';

const answerMs = 2_000;

/**
 * The target that answers first, if it is wanted. Without any answer it is the first of the list,
 * so that the command reports what is wrong there.
 */
export async function firstToAnswer(
  targets: readonly [Target, ...Target[]],
  isWanted: (status: NodeStatus) => boolean = () => true,
): Promise<Target> {
  const [first] = targets;
  if (targets.length === 1) return first;
  const answers = targets.map(async (target) => {
    const status = await new AdminClient(target, answerMs).status();
    if (!isWanted(status)) throw new Error('another node answers there');
    return target;
  });
  return Promise.any(answers).catch(() => first);
}
