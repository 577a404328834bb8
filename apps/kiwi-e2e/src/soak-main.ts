import { messageOf } from '@kiwi/kernel';
import { killChildren } from '@kiwi/test-cluster';
import { describeCounts, exitAtSignals, programArguments } from './harness/command-line.ts';
import { soak } from './soak/soak.ts';

// The README of this project explains the presets and the options.
const interrupt = new AbortController();
const ended = soak(programArguments(), console.log, interrupt.signal).then(
  (counts) => console.log(describeCounts({ ...counts, result: 'passed' })),
  (error: unknown) => {
    console.log(`${messageOf(error)}\nresult=failed`);
    process.exitCode = 1;
  },
);
process.on('exit', () => void killChildren());
exitAtSignals(() => {
  interrupt.abort();
  return ended;
});
await ended;
process.exit();
