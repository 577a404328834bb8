import { pause } from '@kiwi/kernel';
import { waitAofArguments, waitArguments } from '@kiwi/state-machine';
import type { UnblockReason } from '../../session/later-reply.ts';
import type { SessionCommand } from '../../session/session-command.ts';
import type { SessionReply } from '../../session/session-reply.ts';
import type { Session } from '../../session/session.ts';
import { unblockedError } from '../connection/client-unblock.ts';

/** Interval for asking the leader again. */
const askEveryMs = 20;
/** So many questions stay open, because a round trip may take many intervals. */
const questionsMax = 50;

const common = {
  group: 'generic',
  keys: [],
  flags: ['noscript'],
  categories: ['slow', 'connection'],
  complexity: 'O(1)',
  tips: ['request_policy:all_shards', 'response_policy:agg_min'],
  barrier: true,
} as const;

/**
 * Everything acknowledged to this connection is applied here when the command runs, and is
 * therefore on the disks of a majority. It waits until `wanted` other nodes have these entries, or
 * for `timeoutMs` (0: for ever).
 */
function waitFor(
  session: Session,
  wanted: number,
  timeoutMs: number,
  write: (reply: SessionReply, count: number) => void,
): void {
  const { coordinator, clock } = session.context;
  const { progress } = coordinator;
  const index = coordinator.executedIndex;
  let count = progress.known(index);
  if (count >= wanted || session.transactions.isRunning) return write(session.reply, count);
  const end = new AbortController();
  let unblocked: UnblockReason | null = null;
  const deadline = timeoutMs === 0 ? Infinity : clock.now() + timeoutMs;
  // It ends when enough nodes have the entries, at the deadline, or when the client stops waiting.
  const poll = async (): Promise<void> => {
    const questions: { forget(): void }[] = [];
    while (count < wanted && !session.closed && !end.signal.aborted && clock.now() < deadline) {
      questions.push(progress.ask(index, (answer) => (count = Math.max(count, answer))));
      await pause(clock, Math.min(askEveryMs, Math.max(0, deadline - clock.now())), end.signal);
      if (questions.length >= questionsMax) questions.shift()?.forget();
      count = Math.max(count, progress.known(index));
    }
    for (const question of questions) question.forget();
  };
  session.replyLater(
    poll().then(() => (reply) => {
      if (unblocked === 'error') reply.error(unblockedError);
      else write(reply, count);
    }),
    {
      unblock: (reason) => {
        unblocked = reason;
        end.abort();
      },
    },
  );
}

export const wait: SessionCommand = {
  ...common,
  name: 'wait',
  flags: [],
  syntax: 'numreplicas:integer timeout:integer',
  arity: 3,
  since: '3.0.0',
  summary:
    'Waits until the given number of other nodes have synced the earlier writes of this connection, and returns their number.',
  run(session, args) {
    const { wanted, timeoutMs } = waitArguments(args);
    waitFor(session, wanted, timeoutMs, (reply, count) => reply.integer(count));
  },
};

/** This node counts when its disk has all applied entries. */
export const waitAof: SessionCommand = {
  ...common,
  name: 'waitaof',
  syntax: 'numlocal:integer numreplicas:integer timeout:integer',
  arity: 4,
  since: '7.2.0',
  summary:
    'Waits like WAIT, and returns whether this node and how many other nodes have synced the earlier writes of this connection.',
  run(session, args) {
    const { wanted, timeoutMs } = waitAofArguments(args);
    const { coordinator } = session.context;
    waitFor(session, wanted, timeoutMs, (reply, count) => {
      reply.array(2);
      reply.integer(coordinator.isAppliedDurable ? 1 : 0);
      reply.integer(count);
    });
  },
};
