import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { beforeAll, expect, it } from '@jest/globals';
import type { Measurement } from './measure-shape.ts';
import { plainShapes, shapes } from './shapes.ts';

const program = fileURLToPath(
  new URL('../../dist/heap-estimates/heap-program.js', import.meta.url),
);
/** No other thread and no code that V8 drops may change the heap between two readings. */
const flags = [
  '--expose-gc',
  '--single-threaded',
  '--no-flush-bytecode',
  '--no-opt',
  '--no-maglev',
  '--min-semi-space-size=32',
];
/** A shape below this size has not been written, or has not been freed. */
const realBytesMin = 100_000;
/** A member that has done any work keeps some buffers, which do not grow with its data. */
const fixedBytes = 24 * 1024;

let measurements: Record<string, Measurement>;

beforeAll(async () => {
  const run = (names: string) => promisify(execFile)(process.execPath, [...flags, program, names]);
  const halves = await Promise.all(['^[a-p]', '^[^a-p]'].map(run));
  const lines = halves.flatMap(({ stdout }) => stdout.trim().split('\n'));
  measurements = Object.fromEntries(lines.map((line) => JSON.parse(line) as [string, Measurement]));
});

it.each(Object.keys(shapes))('the estimate of %s is at most a tenth too low', (name) => {
  const { written, loaded } = measurements[name] as Measurement;
  expect(written.real).toBeGreaterThan(realBytesMin);
  for (const { real, estimate } of shapes[name]?.fillsCache === true
    ? [loaded]
    : [written, loaded]) {
    expect(estimate).toBeGreaterThanOrEqual(0.9 * (real - fixedBytes));
  }
});

it.each(Object.keys(plainShapes))('a node accepts 0.9 of the %s that 1.0 accepts', (name) => {
  const { former, estimate } = (measurements[name] as Measurement).written;
  expect(former / estimate).toBeGreaterThanOrEqual(0.9);
});
