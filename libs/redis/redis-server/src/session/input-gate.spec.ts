import { describe, expect, it } from '@jest/globals';
import { InputGate } from './input-gate.ts';
import type { Barrier, HeldBy } from './input-gate.ts';
import { PendingLimit } from './pending-limit.ts';
import type { SessionOutput } from './session-output.ts';
import type { ReplyMode } from './session-reply.ts';
import type { Session } from './session.ts';

interface State {
  readonly barrier?: Barrier;
  readonly mode?: ReplyMode;
  readonly session?: Partial<Session>;
  readonly isOverloaded?: boolean;
  readonly isFull?: boolean;
  readonly isDraining?: boolean;
}

/** The answer of a gate for an idle session with these differences. */
function heldBy(state: State): HeldBy | null {
  const { barrier = null, mode = 'on', session, isOverloaded = false, isDraining = false } = state;
  const idle = { reply: { mode }, isEnding: false, pending: 0, postponed: null };
  const context = { coordinator: { overloaded: isOverloaded } };
  const gate = new InputGate(
    {
      ...idle,
      context,
      destination: { isFull: () => state.isFull },
      ...session,
    } as unknown as Session,
    { isDraining } as SessionOutput,
    new PendingLimit(),
  );
  gate.barrier = barrier;
  return gate.heldBy;
}

describe('the next command of a client', () => {
  it.each<readonly [string, State]>([
    ['nothing has happened', {}],
    ['others are in flight', { session: { pending: 10 } }],
    ['replies are off', { mode: 'off' }],
    ['the node is overloaded, but not by this client', { isOverloaded: true }],
  ])('runs when %s', (_name, state) => {
    expect(heldBy(state)).toBeNull();
  });

  it.each<readonly [HeldBy, State]>([
    ['blockingCommand', { barrier: 'blockingCommand' }],
    ['clientPause', { barrier: 'clientPause', session: { isEnding: true } }],
    ['skippedReply', { mode: 'skipping' }],
    ['closing', { session: { isEnding: true, pending: 1_000_000 } }],
    ['pendingLimit', { session: { pending: 1_000_000 } }],
    ['pendingLimit', { isFull: true }],
    ['upload', { session: { isHeldBack: true } }],
    ['unreadReplies', { isDraining: true }],
    ['unreadReplies', { session: { postponed: [] } }],
    ['overload', { session: { pending: 1 }, isOverloaded: true }],
  ])('is held by %s', (reason, state) => {
    expect(heldBy(state)).toBe(reason);
  });
});
