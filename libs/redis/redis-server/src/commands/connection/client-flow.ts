import { wrongSubcommandCall } from '@kiwi/commands';
import { pause } from '@kiwi/kernel';
import { askProcesses } from '../../processes/ask-processes.ts';
import { pauseClients, unpauseClients } from '../../processes/client-topics.ts';
import { askOthers, checkRoomToAsk, othersInScope } from '../../session/ask-others.ts';
import type { PauseMode } from '../../session/client-pause.ts';
import { replyLate } from '../../session/late-replies.ts';
import type { Services } from '../../session/server-context.ts';
import type { SessionCommand } from '../../session/session-command.ts';
import type { Session } from '../../session/session.ts';
import { forAll } from './client-command.ts';
import { forAllNodes } from './client-scope.ts';

/** It is shorter than the time for which another process waits for an answer. */
const drainMsMax = 2_000;
const drainCheckMs = 2;
export const stillWriting = 'earlier writes are still in flight';

/**
 * PAUSE and UNPAUSE are barriers: earlier commands of their connection have run, and later ones
 * wait.
 */
export const clientPause: SessionCommand = {
  ...forAllNodes,
  name: 'client|pause',
  syntax: 'timeout:integer [mode(WRITE | ALL)@6.2.0]',
  history: [['6.2.0', 'Accepts WRITE and ALL.']],
  arity: -3,
  since: '3.0.0',
  summary: 'Suspends the commands of all clients, or only their writes.',
  run(session, args) {
    const { reply } = session;
    const mode = (args[3] ?? 'ALL').toLowerCase();
    const text = args[2] as string;
    if (args.length > 4) throw wrongSubcommandCall(args);
    if (mode !== 'all' && mode !== 'write') {
      reply.error('ERR CLIENT PAUSE mode must be WRITE or ALL');
    } else if (!/^-?\d{1,15}$/.test(text)) {
      reply.error('ERR timeout is not an integer or out of range');
    } else if (text.startsWith('-')) {
      reply.error('ERR timeout is negative');
    } else pauseAll(session, mode, text);
  },
};

/** Whoever pauses writes relies on the data standing still once the reply is there. */
function pauseAll(session: Session, mode: PauseMode, durationMs: string): void {
  const { context, reply } = session;
  const others = othersInScope(session);
  checkRoomToAsk(session);
  context.sessions.pause.pause(mode, Number(durationMs));
  const asked = askProcesses(context.sessions.processes, session, others, pauseClients, {
    mode,
    durationMs: Number(durationMs),
  });
  replyLate(
    session,
    Promise.all([asked, drainWrites(context)]).then(([{ gap }, isDrained]) => () => {
      if (gap !== null) reply.error(`INDETERMINATE ${gap}. The others are paused`);
      else if (!isDrained) reply.error(`INDETERMINATE The clients are paused, but ${stillWriting}`);
      else reply.ok();
    }),
  );
}

/** Resolves with whether the writes that are in flight now have ended in time. */
export async function drainWrites({
  sessions,
  shards,
  clock,
}: Services<'clock' | 'sessions' | 'shards'>): Promise<boolean> {
  const isWriting = (one: Session) => one.pendingInLog > 0;
  const deadlineMs = clock.now() + drainMsMax;
  let writers = [...sessions, ...(shards?.routing.sessions ?? [])].filter(isWriting);
  while (writers.length > 0 && clock.now() < deadlineMs) {
    await pause(clock, drainCheckMs);
    writers = writers.filter(isWriting);
  }
  return writers.length === 0;
}

export const clientUnpause: SessionCommand = {
  ...forAllNodes,
  name: 'client|unpause',
  arity: 2,
  since: '6.2.0',
  summary: 'Ends CLIENT PAUSE.',
  complexity: 'O(N) for N paused clients.',
  run(session) {
    checkRoomToAsk(session);
    session.context.sessions.pause.unpause();
    askOthers(session, othersInScope(session), unpauseClients, null, ({ gap }) => {
      if (gap === null) session.reply.ok();
      else session.reply.error(`INDETERMINATE ${gap}. The others are unpaused`);
    });
  },
};

export const clientReply: SessionCommand = {
  ...forAll,
  name: 'client|reply',
  syntax: 'action(ON | OFF | SKIP)',
  arity: 3,
  since: '3.2.0',
  summary: 'Turns replies to this connection on or off.',
  barrier: true,
  run(session, args) {
    const action = (args[2] as string).toUpperCase();
    if (action === 'ON') {
      session.setReplyMode('on');
      session.reply.ok();
    } else if (action === 'OFF') session.setReplyMode('off');
    else if (action !== 'SKIP') session.reply.error('ERR syntax error');
    else if (session.reply.mode !== 'off') session.setReplyMode('skipNext');
  },
};
