import { timeReply } from '@kiwi/state-machine';
import type { ServerCommand } from '../../session/session-command.ts';
import { ordinary } from '../definitions.ts';
import { writeTexts } from '../reply-fields.ts';

export const time: ServerCommand<'coordinator'> = {
  ...ordinary,
  name: 'time',
  arity: 1,
  flags: ['loading', 'stale', 'fast'],
  categories: ['fast'],
  since: '2.6.0',
  summary: "Returns the leader's time: Unix seconds and microseconds.",
  tips: ['nondeterministic_output'],
  run({ context, reply }) {
    const { clocks, stateMachine } = context.coordinator;
    writeTexts(
      reply,
      timeReply(stateMachine.executor.time.nextLocal(clocks.members.leaderNowUs())),
    );
  },
};
