import type { SessionCommand } from '../../session/session-command.ts';
import { fastConnection } from '../definitions.ts';
import { writeTexts } from '../reply-fields.ts';

export const ping: SessionCommand = {
  ...fastConnection,
  name: 'ping',
  syntax: '[message]',
  arity: -1,
  flags: ['fast'],
  since: '1.0.0',
  summary: 'Returns PONG, or the given message.',
  tips: ['request_policy:all_shards', 'response_policy:all_succeeded'],
  inSubscribedMode: true,
  run(session, args) {
    if (args.length > 2) {
      session.reply.error("ERR wrong number of arguments for 'ping' command");
    } else if (session.subscriptions.isExclusive) {
      writeTexts(session.reply, ['pong', args[1] ?? '']);
    } else if (args.length === 2) session.reply.bulk(args[1] as string);
    else session.reply.simple('PONG');
  },
};

export const echo: SessionCommand = {
  ...fastConnection,
  name: 'echo',
  syntax: 'message',
  arity: 2,
  flags: ['loading', 'stale', 'fast'],
  since: '1.0.0',
  summary: 'Returns the given message.',
  run: (session, args) => session.reply.bulk(args[1] as string),
};
