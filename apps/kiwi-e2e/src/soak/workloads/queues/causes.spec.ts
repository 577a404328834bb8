import { describe, expect, it } from '@jest/globals';
import { explainMissing } from './causes.ts';
import type { Job } from './causes.ts';

const kills = [
  { number: 1, node: 2, at: 10_000, takes: 2 },
  { number: 2, node: 3, at: 20_000, takes: 2 },
];

function pushed(sentAt: number, more: Partial<Job> = {}): Job {
  return { name: `job-${sentAt}`, sentAt, acceptedAt: sentAt + 5, runs: 0, ...more };
}

const ran = (sentAt: number, at = sentAt + 10): Job =>
  pushed(sentAt, { delivery: { at, node: 1 }, runs: 1 });

function causesOf(jobs: readonly Job[], queued: readonly string[] = []): string[] {
  return explainMissing({ jobs, kills, queued: new Set(queued) }).map(({ cause }) => cause);
}

describe('The cause of a missing job', () => {
  it('is not sought for a job that ran, or whose push failed', () => {
    expect(causesOf([ran(5000), { name: 'refused', sentAt: 9999, runs: 0 }])).toEqual([]);
  });

  it('is a kill if the job was pushed just before it', () => {
    expect(causesOf([pushed(9999), ran(10_100)])).toEqual(['in-flight']);
  });

  it('is a kill if the job had waited in a long queue until then', () => {
    expect(causesOf([pushed(2000), ran(2100, 10_050)])).toEqual(['in-flight']);
  });

  it('is only the last of the kills through which the job had waited', () => {
    const jobs = [pushed(2000), ran(2100, 20_050)];
    const causeIfCut = (number: number) => {
      const cutting = kills.map((kill) => ({ ...kill, takes: kill.number === number ? 1 : 0 }));
      return explainMissing({ jobs, kills: cutting, queued: new Set() })[0]?.cause;
    };
    expect([1, 2].map(causeIfCut)).toEqual(['lost', 'in-flight']);
  });

  it('is no kill before its push, however close', () => {
    const jobs = [pushed(10_000.1), ran(10_100)];
    expect(explainMissing({ jobs, kills, queued: new Set() })).toEqual([
      {
        name: 'job-10000.1',
        cause: 'lost',
        reason: 'pushed 0.1 ms after kill 1, and no worker received it',
      },
    ]);
  });

  it('is no kill that came long after the jobs behind it had run', () => {
    expect(causesOf([pushed(8000), ran(8100)])).toEqual(['lost']);
  });

  it('is a kill for no more jobs than the node had been asked for', () => {
    const jobs = [pushed(9997), pushed(9998), pushed(9999), ran(10_100)];
    expect(causesOf(jobs)).toEqual(['in-flight', 'in-flight', 'lost']);
  });

  it('lies with the library only if the node of the worker died soon after the delivery', () => {
    const delivered = (at: number, node: number): Job => pushed(100, { delivery: { at, node } });
    const jobs = [delivered(9900, 2), delivered(9900, 1), delivered(200, 2), delivered(12_000, 2)];
    expect(causesOf(jobs)).toEqual(['interrupted', 'dropped', 'dropped', 'dropped']);
  });

  it('is no kill while the job is still in its queue', () => {
    expect(causesOf([pushed(9999)], ['job-9999'])).toEqual(['stuck']);
  });
});
