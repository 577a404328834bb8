import type { RaftEffect, RaftNotification } from '../../core/events.ts';
import type { NodeId } from '../../core/types.ts';
import { describeMessage } from './describe.ts';
import type { ScenarioNode } from './scenario-node.ts';

interface Line {
  readonly nodes: NodeId[];
  readonly text: string;
  /** A following line of the same node with the same kind replaces this one. */
  readonly kind: string | null;
}

/**
 * The consequences of a command, one per line. Nodes that do the same share a line, at the position
 * of the first one.
 */
export class Transcript {
  #lines: Line[] = [];

  /** `kind`: only the last of several consecutive lines of the same kind is kept. */
  note(node: NodeId, text: string, kind: string | null = null): void {
    const own = this.#lines.filter(({ nodes }) => nodes.includes(node));
    const last = own[own.length - 1];
    if (kind !== null && last?.kind === kind) this.#remove(node, last);
    const same = this.#lines.findLast((line) => line.text === text && !line.nodes.includes(node));
    // Do not join a line above an earlier one of the same node, because that would reverse the
    // order.
    const isLater =
      same !== undefined &&
      own.every((line) => this.#lines.indexOf(line) < this.#lines.indexOf(same));
    if (isLater) same.nodes.push(node);
    else this.#lines.push({ nodes: [node], text, kind });
  }

  /** Adds a line that belongs to no node. */
  tell(text: string): void {
    this.#lines.push({ nodes: [], text, kind: null });
  }

  take(): readonly string[] {
    const lines = this.#lines.map(({ nodes, text }) =>
      nodes.length === 0 ? text : `${[...nodes].sort().join(', ')}  ${conjugated(text, nodes)}`,
    );
    this.#lines = [];
    return lines;
  }

  #remove(node: NodeId, line: Line): void {
    line.nodes.splice(line.nodes.indexOf(node), 1);
    if (line.nodes.length === 0) this.#lines.splice(this.#lines.indexOf(line), 1);
  }
}

/**
 * Adapts the verb at the beginning of a line, which is in the third person, to the number of nodes.
 */
function conjugated(text: string, nodes: readonly NodeId[]): string {
  if (nodes.length === 1) return text;
  return text.replace(/^\w+/, (verb) => {
    if (verb === 'has') return 'have';
    return verb === 'goes' ? 'go' : verb.replace(/s$/, '');
  });
}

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
