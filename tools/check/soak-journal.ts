// The soak's record of which commit has run what. It has one line for each command.
import { appendFileSync, existsSync, readFileSync } from 'node:fs';

export const journalFile = 'apps/kiwi-e2e/releases/soak.txt';

interface Run {
  commit: string;
  command: string;
  hasPassed: boolean;
  seconds: number;
}

export function noteRun({ commit, command, hasPassed, seconds }: Run) {
  const date = new Date().toISOString().slice(0, 10);
  const result = `${hasPassed ? 'passed' : 'FAILED'} in ${Math.round(seconds)} s`;
  appendFileSync(journalFile, `${date} ${commit} ${result}, node ${process.version} ${command}\n`);
}

export const readJournal = () => (existsSync(journalFile) ? readFileSync(journalFile, 'utf8') : '');

/** The seed after the highest one that a simulator has run, whether it passed or not. */
export function firstUnusedSeed(journal: string) {
  const ranges = [...journal.matchAll(/--first=(\d+) --seeds=(\d+)/g)];
  return Math.max(1, ...ranges.map(([, first, count]) => Number(first) + Number(count)));
}
