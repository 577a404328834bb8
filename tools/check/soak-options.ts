import { parseArgs } from 'node:util';
import { valueTypes } from '../../apps/kiwi-e2e/dist/bounded-memory/values.js';
import { wholeNumber } from '../../apps/kiwi-e2e/dist/harness/command-line.js';
import { firstUnusedSeed, readJournal } from './soak-journal.ts';
import { roundOf } from './soak-steps.ts';

const stepNames = ['model', ...Object.keys(roundOf(0, false))];

/** CONTRIBUTING.md explains the options. */
export function parseSoakOptions() {
  const text = (value) => ({ type: 'string', default: value });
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

function someOf(known, option, list) {
  const names = list === 'all' ? known : list.split(',');
  if (names.every((name) => known.includes(name))) return names;
  throw new RangeError(`--${option} takes "all" or some of ${known.join(',')}, not "${list}"`);
}
