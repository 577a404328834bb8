import type { SessionCommand } from '../../session/session-command.ts';
import { administrative } from '../definitions.ts';

export const monitor: SessionCommand = {
  ...administrative,
  name: 'monitor',
  arity: 1,
  since: '1.0.0',
  summary: "Shows every command of this node's clients, until RESET or QUIT.",
  barrier: true,
  run(session) {
    if (session.transactions.isRunning) {
      return session.reply.error("ERR MONITOR isn't allowed for DENY BLOCKING client");
    }
    // As in Redis, a second MONITOR has no reply.
    if (session.isMonitor) return;
    session.monitor();
    session.reply.ok();
  },
};
