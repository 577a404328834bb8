import type { ServerContext } from './server-context.ts';
import type { Session } from './session.ts';

/** Runs RESET. */
export function resetSession(session: Session): void {
  session.attributes.reset();
  session.reply.protocol = 2;
  session.reply.mode = 'on';
  session.access.reset();
  clearState(session);
  session.destination.close?.();
}

/** Ends a session's transaction, fieldsets, subscriptions, MONITOR and tracking. */
export function clearState(session: Session): void {
  session.transactions.reset();
  session.ownFieldsets?.clear();
  session.subscriptions.clear();
  session.context.sessions.monitors.remove(session);
  session.track(null);
}

/** Continues a session with the successor of its server; see `RedisServerOptions.predecessor`. */
export function moveSession(session: Session, context: ServerContext): void {
  const isFed = session.context.downstreamReplicas.includes(session.downstream);
  if (session.pending > 0 || isFed) return session.abort();
  const options = session.tracking?.options ?? null;
  session.track(null);
  session.context = context;
  session.access.confirmLogin();
  session.track(options);
}
