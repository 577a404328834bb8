import type { SessionCommand } from '../../session/session-command.ts';
import { administrative } from '../definitions.ts';
import { othersInScope, scopeOf } from '../../session/ask-others.ts';

export const monitor: SessionCommand = {
  ...administrative,
  name: 'monitor',
  arity: 1,
  since: '1.0.0',
  summary: 'Shows every command of all clients, until RESET or QUIT.',
  barrier: true,
  run(session) {
    if (session.transactions.isRunning) {
      return session.reply.error("ERR MONITOR isn't allowed for DENY BLOCKING client");
    }
    // As in Redis, a second MONITOR has no reply.
    if (session.isMonitor) return;
    const { monitors } = session.context.sessions;
    const begin = () => {
      monitors.add(session);
      session.reply.ok();
    };
    if (session.closed) return;
    if (scopeOf(session) === 'node') return begin();
    // Members that join later are covered too.
    const widened = monitors.widen(session);
    if (othersInScope(session).length === 0) begin();
    else session.replyLater(widened.then(() => begin));
  },
};
