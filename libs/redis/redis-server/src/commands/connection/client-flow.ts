import { wrongSubcommandCall } from '@kiwi/commands';
import type { SessionCommand } from '../../session/session-command.ts';
import { forAdmins, forAll } from './client-command.ts';

/**
 * PAUSE and UNPAUSE are barriers: earlier commands of their connection have run, and later ones
 * wait.
 */
export const clientPause: SessionCommand = {
  ...forAdmins,
  name: 'client|pause',
  syntax: 'timeout:integer [mode(WRITE | ALL)@6.2.0]',
  history: [['6.2.0', 'Accepts WRITE and ALL.']],
  arity: -3,
  since: '3.0.0',
  summary: 'Suspends the commands of the clients of this node, or only their writes.',
  barrier: true,
  run(session, args) {
    const { reply, context } = session;
    const mode = (args[3] ?? 'ALL').toLowerCase();
    const text = args[2] as string;
    if (args.length > 4) throw wrongSubcommandCall(args);
    if (mode !== 'all' && mode !== 'write') {
      reply.error('ERR CLIENT PAUSE mode must be WRITE or ALL');
    } else if (!/^-?\d{1,15}$/.test(text)) {
      reply.error('ERR timeout is not an integer or out of range');
    } else if (text.startsWith('-')) {
      reply.error('ERR timeout is negative');
    } else {
      context.sessions.pause.pause(mode, Number(text));
      reply.ok();
    }
  },
};

export const clientUnpause: SessionCommand = {
  ...forAdmins,
  name: 'client|unpause',
  arity: 2,
  since: '6.2.0',
  summary: 'Ends CLIENT PAUSE.',
  complexity: 'O(N) Where N is the number of paused clients',
  barrier: true,
  run(session) {
    session.context.sessions.pause.unpause();
    session.reply.ok();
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
