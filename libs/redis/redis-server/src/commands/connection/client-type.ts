import type { Session } from '../../session/session.ts';

/** Whether a client matches the filter TYPE of CLIENT LIST and CLIENT KILL. None is a master. */
export function isOfType(session: Session, type: string): boolean {
  if (session.isReplica) return /^(?:replica|slave)$/i.test(type);
  return type.toLowerCase() === (session.subscriptions.isActive ? 'pubsub' : 'normal');
}

/** Whether Redis has this client type. */
export function isClientType(type: string): boolean {
  return /^(?:normal|master|replica|slave|pubsub)$/i.test(type);
}
