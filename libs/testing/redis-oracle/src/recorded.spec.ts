import { afterAll, describe, expect, it } from '@jest/globals';
import { dataCommands } from '@kiwi/commands';
import { Recording, referenceOf } from '@kiwi/redis-recording';
import { arityScripts, oracleCases } from './cases.ts';
import { recordScript, runAgainstRecording } from './recording/recorded-script.ts';
import { describeMismatch } from './run-script.ts';
import { HandlerSubject } from './handler-subject.ts';

const groups = { ...oracleCases, arity: arityScripts(dataCommands) };
const recordings = new URL('../recordings/', import.meta.url);

// differential.spec.ts runs the same cases beside a real server, and so checks the recordings.
describe.each(Object.entries(groups))(
  '%s, compared with a recording of redis-server',
  (group, scripts) => {
    const recording = new Recording(recordings, group);
    afterAll(() => recording.close());

    const cases = scripts.flatMap((script) =>
      ([2, 3] as const).map((protocol) => ({ ...script, protocol })),
    );

    it.each(cases)('$name, RESP$protocol', async ({ protocol, ...script }) => {
      const recorded = await recording.answerTo(
        `${script.name}, RESP${protocol}`,
        script.commands,
        async (redis) => recordScript(script, await redis.connect(protocol)),
        referenceOf(script),
      );
      const handlers = new HandlerSubject(dataCommands, protocol, () => recorded.beganMs);
      const mismatches = await runAgainstRecording(script, recorded, handlers);
      expect(mismatches.map(describeMismatch)).toEqual([]);
    });
  },
);
