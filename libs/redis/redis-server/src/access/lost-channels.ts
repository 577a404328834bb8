import type { User } from '@kiwi/access-control';
import type { SessionSubscriptions } from '../session/session-subscriptions.ts';

/** Whether a connection is subscribed to a channel that its user may no longer access. */
export function hasLostChannels(
  subscriptions: SessionSubscriptions,
  before: User,
  after: User,
): boolean {
  const allowed = after.selectors.map(({ channels }) => channels);
  const previous = before.selectors.map(({ channels }) => channels);
  const hasEach = previous.every(
    ({ isAll, patterns }) =>
      !isAll && [...patterns].every((pattern) => allowed.some((one) => one.patterns.has(pattern))),
  );
  if (hasEach || allowed.some(({ isAll }) => isAll)) return false;
  return subscriptions
    .channelNames()
    .some(({ name, isPattern }) => !allowed.some((channels) => channels.allows(name, isPattern)));
}
