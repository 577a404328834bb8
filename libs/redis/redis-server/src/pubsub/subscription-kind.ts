/** The kinds of subscriptions, as named in messages to clients. */
export const subscriptionKinds = ['channel', 'pattern', 'shard'] as const;
export type SubscriptionKind = (typeof subscriptionKinds)[number];

export type ByKind<T> = Readonly<Record<SubscriptionKind, T>>;

export function byKind<T>(create: (kind: SubscriptionKind) => T): ByKind<T> {
  return { channel: create('channel'), pattern: create('pattern'), shard: create('shard') };
}
