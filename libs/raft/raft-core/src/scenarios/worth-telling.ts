import type { RaftEffect, RaftNotification } from '../core/events.ts';
import { describeMessage } from './describe.ts';
import type { ScenarioNode } from './scenario-node.ts';

type Send = Extract<RaftEffect, { type: 'send' }>;

/**
 * Messages that contain a decision. All others appear only when they are delivered individually.
 */
const decisions = new Set(['preVoteResponse', 'voteResponse', 'appendResponse', 'timeoutNow']);

/** Describes sending a message as an action of the sender. */
export function telling({ to, message }: Send): string {
  return `tells ${to}: ${describeMessage(message)}`;
}

/** The decision in a message, or null. */
export function decisionOf(node: ScenarioNode, send: Send): string | null {
  const { message, after } = send;
  if (!decisions.has(message.type)) return null;
  // If a disk is held, the transcript shows what waits for it.
  if (node.disk.held && (after ?? 0) > node.durableTicket) {
    return `waits for its disk before it ${telling(send)}`;
  }
  return message.type === 'appendResponse' && message.success ? null : telling(send);
}

/**
 * A membership takes effect when it is appended, so only that of a snapshot, or the return to an
 * earlier one, needs a line.
 */
export function isKnown(node: ScenarioNode, notification: RaftNotification): boolean {
  if (notification.type !== 'membership') return false;
  const { membershipIndex, log } = node;
  if (membershipIndex === null) return true;
  const { index } = notification;
  return index === membershipIndex || (index > membershipIndex && index > log.baseIndex);
}

/** Whether an effect explains the write that is the first effect of the same step. */
export function isCause(effect: RaftEffect, first: RaftEffect | undefined): boolean {
  const entry = first?.type === 'persist' ? first.entries[0] : undefined;
  if (effect.type === 'commit') return effect.index < (entry?.index ?? 0);
  if (effect.type !== 'notify') return false;
  const { type } = effect.notification;
  return type === 'role' || type === 'truncated';
}
