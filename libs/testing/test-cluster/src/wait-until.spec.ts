import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { waitUntil } from './wait-until.ts';

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

async function failureOf(condition: () => false): Promise<string> {
  const failure = waitUntil<never>('it is ready', condition, 500).catch(String);
  // The shared timer of an earlier spec in this worker never runs out.
  await jest.advanceTimersByTimeAsync(1_000);
  return failure;
}

function refuse(): never {
  throw new Error('refused');
}

it('a wait that runs out names the error of its last attempt', async () => {
  expect(await failureOf(refuse)).toBe('Error: not within 500 ms: it is ready (Error: refused)');
});

it('a wait that runs out leaves out an error that has passed', async () => {
  let attempts = 0;
  const failure = await failureOf(() => attempts++ === 0 && refuse());
  expect(failure).toBe('Error: not within 500 ms: it is ready');
});

it('a wait looks once more after its process has stood still', async () => {
  let isReady = false;
  const waiting = waitUntil('it is ready', () => isReady, 500);
  jest.setSystemTime(Date.now() + 1_000);
  isReady = true;
  await jest.advanceTimersByTimeAsync(100);
  expect(await waiting).toBe(true);
});
