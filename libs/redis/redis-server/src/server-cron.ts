import { onSharedTimer } from '@kiwi/kernel';
import type { Cancel } from '@kiwi/kernel';
import { adoptEdits } from './commands/server/cluster-config.ts';
import type { CallWatches } from './session/call-watches.ts';
import type { ServerContext, Services } from './session/server-context.ts';
import { isStranded } from './session/outage.ts';

const intervalMs = 1_000;

/** Runs the periodic work of a server, as `serverCron` does in Redis. */
export function startServerCron(context: ServerContext, watches: CallWatches | null): Cancel {
  return onSharedTimer(context.clock, intervalMs, () => {
    context.memory.logChanges();
    context.memory.refreshBudget();
    context.process.shrinkWhenIdle(context.coordinator.memory.ledger.usedBytes);
    context.statistics.rates.sample();
    context.pubsub.limitKept(context.memory.accounts.published.remaining());
    context.pubsub.tick();
    watches?.tick();
    context.sessions.tick();
    context.extension?.tick();
    context.sentinelMaster.lookAtMembers();
    context.access.catchUp.begin();
    void adoptEdits(context);
    closeIdle(context);
    if (isStranded(context)) closeSubscribers(context);
    context.downstreamReplicas.tick();
    context.clientEviction.tick();
  });
}

function closeIdle(
  context: Services<'clock' | 'pendingConnections' | 'sessions' | 'settings'>,
): void {
  const { settings, sessions, pendingConnections } = context;
  pendingConnections.closeOverdue();
  if (settings.timeoutS === 0) return;
  const oldest = context.clock.wallClock() - settings.timeoutS * 1000;
  for (const session of sessions) {
    const waits = session.awaitsSomething || session.gate.barrier === 'laterReply';
    if (session.traffic.lastInputMs < oldest && !waits) session.destroy();
  }
}

/** A new subscriber has as long as any request, so a client with one address rarely flaps. */
function closeSubscribers(context: Services<'clock' | 'coordinator' | 'sessions'>): void {
  const { sessions, clock, coordinator } = context;
  const newest = clock.wallClock() - coordinator.requestTimeoutMs;
  for (const session of sessions) {
    if (session.subscriptions.isActive && session.createdMs <= newest) session.end();
  }
}
