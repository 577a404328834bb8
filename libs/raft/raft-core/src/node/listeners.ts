import type { RaftNotification } from '../core/events.ts';
import type { RaftMessage } from '../core/messages.ts';
import type { NodeId } from '../core/types.ts';
import type { Clock } from '../ports/clock.ts';

/** The core's notifications, plus errors of the node. */
export type NodeNotification =
  | RaftNotification
  /**
   * Saving, reading or installing a snapshot failed, or compacting the log. The node continues and
   * tries again.
   */
  | { readonly type: 'snapshotFailed'; readonly error: Error }
  /**
   * A storage write failed. The node does not take part until the storage works again, and then
   * resumes automatically.
   */
  | { readonly type: 'suspended'; readonly error: Error }
  /** The storage works again. */
  | { readonly type: 'resumed' }
  /**
   * A message was dropped, because `from` is faulty or not known as a member.
   * May be repeated for every message.
   */
  | {
      readonly type: 'messageRefused';
      readonly from: NodeId;
      readonly message: RaftMessage['type'];
      readonly reason: string;
      /**
       * The only objection is that this node's membership lacks the sender. That proves no fault,
       * because this node may be behind.
       */
      readonly isStranger: boolean;
    }
  /** The node failed permanently. */
  | { readonly type: 'failed'; readonly error: Error };

export type NotificationType = NodeNotification['type'];

export type NotificationOf<T extends NotificationType> = Extract<NodeNotification, { type: T }>;

type AnyListener = (notification: NodeNotification) => void;

/** Observers of a node. They are called during a step and must be quick. */
export class Listeners {
  readonly #clock: Clock;
  readonly #byType = new Map<NotificationType, Set<AnyListener>>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  add<T extends NotificationType>(
    type: T,
    listener: (notification: NotificationOf<T>) => void,
  ): () => void {
    const any: AnyListener = (notification) => {
      if (isOfType(notification, type)) listener(notification);
    };
    const set = this.#byType.getOrInsert(type, new Set()).add(any);
    return () => set.delete(any);
  }

  has(type: NotificationType): boolean {
    return (this.#byType.get(type)?.size ?? 0) > 0;
  }

  notify(notification: NodeNotification): void {
    const set = this.#byType.get(notification.type);
    if (set === undefined) return;
    for (const listener of [...set]) {
      try {
        listener(notification);
      } catch (error) {
        // An exception in an observer must neither harm the node nor be hidden.
        this.#clock.schedule(0, () => {
          throw error;
        });
      }
    }
  }
}

function isOfType<T extends NotificationType>(
  notification: NodeNotification,
  type: T,
): notification is NotificationOf<T> {
  return notification.type === type;
}
