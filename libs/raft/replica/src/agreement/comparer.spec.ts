import { expect, it } from '@jest/globals';
import type { CompareNote, Verdict } from '../state/notes.ts';
import { Comparer } from './comparer.ts';
import type { Report } from './report.ts';

/** A member's quick digest, its thorough one, and that of its results. Null if it is down. */
type Answer = readonly [number, number, number | null] | null;
const same = [1, 1, 1] as const;
const members = [...'abc'].map((id) => ({ id, address: id, role: 'voter' as const }));

function cluster(costMs = 0) {
  const state = { verdict: null as Verdict | null, changedIndex: 0 };
  const notes: CompareNote[] = [];
  let nowMs = 0;
  const comparer = new Comparer({
    name: 'a',
    state,
    clock: { now: () => nowMs, schedule: () => () => undefined },
    log(note) {
      if (note.type === 'verdict') state.verdict = note.verdict;
      if (note.type === 'compare') notes.push(note);
      return true;
    },
  });
  function step(answers: readonly Answer[], note?: CompareNote) {
    const reports = new Map<string, Report>();
    members.forEach(({ id }, i) => {
      if (!answers[i]) return;
      const [quick, thorough, results] = answers[i];
      reports.set(id, {
        session: id,
        version: 1,
        digestFormat: 1,
        appliedIndex: 0,
        round: note?.round ?? null,
        digests: {
          state: { quick, thorough: note?.isThorough ? thorough : null },
          results,
          costMs,
        },
      });
    });
    comparer.step(reports, members);
  }
  /** Lets a second with commands pass, and returns the verdict. */
  function compare(...answers: Answer[]) {
    state.changedIndex = nowMs += 1000;
    let seen = notes.length;
    step(answers);
    for (let note; (note = notes[seen++]) !== undefined; step(answers, note))
      comparer.applied(note, nowMs);
    return state.verdict;
  }
  return { compare, notes };
}

it('raises no alarm for other bytes, for what decoding adds, or for skipped results', () => {
  expect(cluster().compare([1, 1, 1], [2, 1, null], [3, 1, 1])).toBeNull();
  expect(cluster().compare([1, 1, 1], [1, 2, 1], [1, 3, 1])).toBeNull();
});

it('outvotes a member until it agrees, whoever is absent in between', () => {
  const { compare } = cluster();
  const verdict = { index: 1000, subject: 'state', groups: [['a', 'b'], ['c']], outvoted: ['c'] };
  expect(compare(same, same, [2, 2, 2])).toEqual(verdict);
  expect(compare(same, same, [3, 3, 1])).toEqual(verdict);
  expect(compare(same, same, null)).toEqual(verdict);
  expect(compare(same, null, [2, 2, 1])?.outvoted).toEqual(['c']);
  expect(compare(same, same, same)).toBeNull();
});

it('outvotes nobody without a majority', () => {
  const { compare } = cluster();
  expect(compare(same, [2, 2, 1], null)?.outvoted).toEqual([]);
  expect(compare(same, [2, 2, 1], same)?.outvoted).toEqual(['b']);
  expect(compare(same, [2, 2, 1], [3, 3, 1])?.outvoted).toEqual([]);
});

it('finds different results of equal states', () => {
  const verdict = cluster().compare([2, 1, 2], same, same);
  expect(verdict).toMatchObject({ subject: 'results', outvoted: ['a'] });
});

it('compares a large state less often', () => {
  const { compare, notes } = cluster(200);
  for (let second = 0; second < 30; second++) compare(same, same, same);
  expect(notes).toHaveLength(3);
});
