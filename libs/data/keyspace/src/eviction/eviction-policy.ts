import type { AccessKind } from '../access/access-table.ts';

/** Values of Redis's `maxmemory-policy`, in its order. */
export const evictionPolicies = [
  'volatile-lru',
  'volatile-lfu',
  'volatile-random',
  'volatile-ttl',
  'allkeys-lru',
  'allkeys-lfu',
  'allkeys-random',
  'noeviction',
] as const;

/** Which keys may be evicted at the memory limit: all, or only those with a deadline. */
export type EvictionPolicy = (typeof evictionPolicies)[number];

/** Whether only keys with a deadline may be evicted. */
export function isVolatile(policy: EvictionPolicy): boolean {
  return policy.startsWith('volatile-');
}

/** Which access data the policy needs. */
export function accessKindOf(policy: EvictionPolicy): AccessKind | null {
  if (policy.endsWith('-lru')) return 'recency';
  return policy.endsWith('-lfu') ? 'frequency' : null;
}
