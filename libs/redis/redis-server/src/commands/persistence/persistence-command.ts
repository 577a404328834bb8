import type { CommandFlag } from '@kiwi/commands';

const flags: readonly CommandFlag[] = ['admin', 'noscript', 'no_async_loading'];

/**
 * What the commands that create a checkpoint have in common. They are barriers, so they run after
 * the earlier writes of their connection are applied, and the checkpoint contains these writes.
 */
export const persistenceCommand = {
  group: 'server',
  flags,
  categories: ['admin', 'slow', 'dangerous'],
  keys: [],
  since: '1.0.0',
  barrier: true,
} as const;
