import type { ServerCommand } from '../../session/session-command.ts';
import { ordinary } from '../definitions.ts';
import { writeTexts } from '../reply-fields.ts';

export const time: ServerCommand = {
  ...ordinary,
  name: 'time',
  arity: 1,
  flags: ['loading', 'stale', 'fast'],
  categories: ['fast'],
  since: '2.6.0',
  summary: 'Returns the time of this node: Unix seconds and microseconds.',
  tips: ['nondeterministic_output'],
  run(client) {
    const nowMs = client.context.clock.wallClock();
    const seconds = Math.floor(nowMs / 1000);
    const microseconds = Math.floor((nowMs - seconds * 1000) * 1000);
    writeTexts(client.reply, [String(seconds), String(microseconds)]);
  },
};
