/**
 * What happens to a connection's replies (CLIENT REPLY).
 * - `on`: they are sent.
 * - `off`: they are dropped.
 * - `skipNext`: the reply to the next command will be dropped.
 * - `skipping`: the reply to the current command is dropped, and no later command is read before
 *   that.
 */
export type ReplyMode = 'on' | 'off' | 'skipNext' | 'skipping';
