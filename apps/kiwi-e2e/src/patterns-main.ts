import { parseArgs } from 'node:util';
import { describeCounts, programArguments, wholeNumber } from './harness/command-line.ts';
import { patterns } from './patterns/all-patterns.ts';
import { loads } from './patterns/driver/loads.ts';
import type { Load } from './patterns/driver/loads.ts';
import type { Pattern } from './patterns/driver/pattern.ts';
import { runPattern } from './patterns/driver/run-pattern.ts';

// The README of this project explains the options.
const { values } = parseArgs({
  args: programArguments(),
  options: {
    urls: { type: 'string' },
    patterns: { type: 'string' },
    loads: { type: 'string' },
    seconds: { type: 'string', default: '0' },
  },
});

/** The entries that the option `--name` lists, or all of them. */
function chosen<T>(name: 'patterns' | 'loads', all: Readonly<Record<string, T>>): [string, T][] {
  const known = Object.keys(all);
  return (values[name]?.split(',') ?? known).map((one) => {
    if (known.includes(one)) return [one, all[one] as T];
    throw new RangeError(`--${name} takes ${known.join(', ')}, and not "${one}"`);
  });
}

if (!values.urls) throw new RangeError('--urls must list the servers, as in redis://HOST:PORT');
const urls = values.urls.split(',');
const chosenPatterns = chosen('patterns', patterns);
const chosenLoads = chosen('loads', loads);
const endMs = performance.now() + 1000 * wholeNumber('seconds', values.seconds);
const stop = new AbortController();
process.once('SIGTERM', () => stop.abort());
const counts = { passed: 0, failed: 0 };

/** Redis counts connections toward `maxmemory`, so the cache does not run beside hundreds. */
function stagesOf({ connections }: Load): (typeof chosenPatterns)[] {
  if (connections === 1) return [chosenPatterns];
  return [
    chosenPatterns.filter(([name]) => name !== 'cache'),
    chosenPatterns.filter(([name]) => name === 'cache'),
  ];
}

async function report(label: string, pattern: Pattern, load: Load): Promise<void> {
  const { passed, text } = await runPattern(pattern, urls, load);
  const result = passed ? 'passed' : 'failed';
  counts[result]++;
  console.log(`${result} ${label}: ${text}`);
}

do {
  for (const [loadName, load] of chosenLoads) {
    for (const stage of stagesOf(load)) {
      await Promise.all(stage.map(([name, one]) => report(`${loadName} ${name}`, one, load)));
    }
  }
} while (performance.now() < endMs && !stop.signal.aborted);

// A pattern that has failed may have left timers behind.
process.stdout.write(`${describeCounts(counts)}\n`, () => process.exit(counts.failed > 0 ? 1 : 0));
