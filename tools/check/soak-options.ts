import { parseArgs } from 'node:util';
import { valueTypes } from '../../apps/kiwi-e2e/src/bounded-memory/values.ts';
import { wholeNumber } from '../../apps/kiwi-e2e/src/harness/command-line.ts';
import { namesOf } from '../common/lists.ts';
import { firstUnusedSeed, readJournal } from './soak-journal.ts';
import { roundOf } from './soak-steps.ts';

const stepNames = ['model' as const, ...namesOf(roundOf(0, false))];

/** docs/contributing/soak.md explains the options. */
export function parseSoakOptions() {
  const text = (value: string) => ({ type: 'string', default: value }) as const;
  const { values } = parseArgs({
    options: {
      seeds: text('5000'),
      first: text(String(firstUnusedSeed(readJournal()))),
      minutes: text('60'),
      seed: text(String(Math.floor(Math.random() * 1e6))),
      steps: text('all'),
      memory: text(''),
      short: { type: 'boolean', default: false },
    },
  });
  const minutes = Number(values.minutes);
  if (!/^\d+(\.\d+)?$/.test(values.minutes)) {
    throw new RangeError(`--minutes must be a number, not "${values.minutes}"`);
  }
  return {
    seeds: wholeNumber('seeds', values.seeds),
    first: wholeNumber('first', values.first),
    minutes,
    seed: wholeNumber('seed', values.seed),
    steps: someOf(stepNames, 'steps', values.steps),
    memory: values.memory === '' ? [] : someOf(valueTypes, 'memory', values.memory),
    isShort: values.short,
  };
}

function someOf<Name extends string>(known: readonly Name[], option: string, list: string) {
  const names = list.split(',');
  if (list === 'all') return known;
  const isKnown = (name: string): name is Name => known.some((one) => one === name);
  if (names.every(isKnown)) return names;
  throw new RangeError(`--${option} takes "all" or some of ${known.join(',')}, not "${list}"`);
}

export type SoakOptions = ReturnType<typeof parseSoakOptions>;
