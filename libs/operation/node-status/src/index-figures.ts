import type { IndexSample } from '@kiwi/observability';
import type { RedisServer } from '@kiwi/redis-server';
import { labelOf } from './name-label.ts';

/** The search indexes of this node, with texts that are harmless in a terminal. */
export function indexFigures({ context }: RedisServer): readonly IndexSample[] {
  return (context.extension?.indexes() ?? []).map((index) => ({
    ...index,
    name: labelOf(index.name),
    fault: index.fault?.replace(/^ERR /, '').replace(/[^ -~]/g, '?') ?? null,
  }));
}
