import { describe, expect, it } from '@jest/globals';
import { criticalValue, intervalOf } from './interval.ts';
import { compare, failuresOf, verdictOf } from './verdict.ts';
import type { Comparison, Sample } from './verdict.ts';

/** Standard deviations: of a round for both builds, of a process for all loads, and of a load. */
const usualNoise = { round: 0.3, process: 0.005, load: 0.05 };
const equal = () => ({ cpu: 1, rate: 1 });

/** Runs of a gate with 10 rounds and 16 loads, in which the older build's true figures are 1. */
function simulate(truthOf: (load: number) => Sample, noise = usualNoise): Comparison[] {
  let seed = 20_240_229;
  const uniform = () => (seed = (seed * 48_271) % 0x7fffffff) / 0x7fffffff;
  const normal = () => Math.sqrt(-2 * Math.log(uniform())) * Math.cos(2 * Math.PI * uniform());
  const factor = (deviation: number) => Math.exp(deviation * normal());
  const processOf = (machine: number, sampleOf: typeof truthOf) => {
    const luck = machine * factor(noise.process);
    const samples = new Map<string, Sample>();
    for (let load = 0; load < 16; load++) {
      const { cpu, rate } = sampleOf(load);
      samples.set(`load ${load}`, {
        cpu: cpu * luck * factor(noise.load),
        rate: rate / luck / factor(noise.load),
      });
    }
    return samples;
  };
  return Array.from({ length: 200 }, () => {
    const machines = Array.from({ length: 10 }, () => factor(noise.round));
    return compare(
      machines.map((machine) => processOf(machine, truthOf)),
      machines.map((machine) => processOf(machine, equal)),
    );
  });
}

function shareThatFails(runs: Comparison[], reason = ''): number {
  const failed = runs.filter((run) => failuresOf(run).some((text) => text.includes(reason)));
  return failed.length / runs.length;
}

describe('a confidence interval', () => {
  it.each([
    [1, 63.657],
    [3, 5.841],
    [7, 3.499],
    [99, 2.626],
  ])("has Student's critical value for %i degrees of freedom", (degrees, value) => {
    expect(criticalValue(degrees) / value).toBeCloseTo(1, 2);
  });

  it('lies around the geometric mean, in which an advantage of going first cancels', () => {
    const { ratio, low, high } = intervalOf([1.1, 1 / 1.1, 1.1, 1 / 1.1]);
    expect(ratio).toBeCloseTo(1);
    expect(high).toBeCloseTo(1.1 ** (5.841 / Math.sqrt(3)));
    expect(low).toBeCloseTo(1 / high);
  });

  it.each([
    [1.01, 1.2, 'slower', 'faster'],
    [0.8, 0.99, 'faster', 'slower'],
    [0.99, 1.5, 'undecided', 'undecided'],
  ])('from %d to %d means %s for CPU time, and %s for throughput', (low, high, ...verdicts) => {
    const interval = { ratio: Math.sqrt(low * high), low, high };
    const ratios = { cpu: interval, rate: interval };
    expect([verdictOf(ratios, 'cpu'), verdictOf(ratios, 'rate')]).toEqual(verdicts);
  });
});

describe('the gate', () => {
  it('nearly always passes a build against itself', () => {
    expect(shareThatFails(simulate(equal))).toBeLessThan(0.03);
  });

  it('does not take the luck of a process for a difference of the builds', () => {
    const noise = { ...usualNoise, process: 0.1 };
    expect(shareThatFails(simulate(equal, noise))).toBeLessThan(0.03);
  });

  it.each([
    ['CPU time', { cpu: 1.05, rate: 1 }],
    ['throughput', { cpu: 1, rate: 1 / 1.05 }],
  ])('fails if all loads are a twentieth slower by %s', (label, truth) => {
    expect(
      shareThatFails(
        simulate(() => truth),
        `${label}, the mean`,
      ),
    ).toBeGreaterThan(0.97);
  });

  it('fails for one much slower load, although the mean is faster', () => {
    const runs = simulate((load) => ({ cpu: load === 3 ? 1.35 : 0.8, rate: 1.2 }));
    expect(shareThatFails(runs, '"load 3"')).toBeGreaterThan(0.97);
  });

  it('accepts one load that is clearly slower, but by less than a tenth', () => {
    const truthOf = (load: number) => ({ cpu: load === 3 ? 1.07 : 0.8, rate: 1.2 });
    expect(shareThatFails(simulate(truthOf, { ...usualNoise, load: 0.01 }))).toBe(0);
  });

  it('does not pass with one round, or without a load that both builds have run', () => {
    const get = new Map([['get', equal()]]);
    const set = new Map([['set', equal()]]);
    expect(failuresOf(compare([get], [get]))).toHaveLength(1);
    expect(failuresOf(compare([get, get], [set, set]))).toHaveLength(1);
  });
});
