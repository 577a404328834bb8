import { expect, it } from '@jest/globals';
import { IdleRelease } from './idle-release.ts';

const mebibyte = 1024 * 1024;

/** A process that has idled for a while. Its sizes are in MiB. */
function idleProcess(data = 100, limit = Infinity) {
  const state = { data, fixed: 90, garbage: 0, freed: 0, collections: 0 };
  const times = { nowMs: 0, busyMs: 0 };
  const release = new IdleRelease({
    residentBytes: () => (state.data + state.fixed + state.garbage + state.freed) * mebibyte,
    limitBytes: () => limit * mebibyte,
    times: () => ({ ...times }),
    collect: () => {
      state.freed = state.freed + state.garbage;
      state.garbage = 0;
      state.collections++;
    },
    trim: () => void (state.freed = 0),
  });
  function run(seconds: number, busyShare = 0.05): void {
    for (let i = 0; i < seconds; i++) {
      times.nowMs += 1_000;
      times.busyMs += 1_000 * busyShare;
      release.tick(state.data * mebibyte);
    }
  }
  run(10);
  return { state, run, release };
}

it('returns the garbage of a burst within four seconds, beside light traffic', () => {
  const { state, run } = idleProcess();
  state.garbage = 150;
  run(5, 1);
  run(4);
  expect(state).toMatchObject({ garbage: 0, freed: 0 });
});

it('does not wait for a calm moment near the limit, and collects only after growth', () => {
  const { state, run } = idleProcess(330, 512);
  run(5, 1);
  Object.assign(state, { garbage: 40, freed: 40, collections: 0 });
  run(20, 1);
  expect(state).toMatchObject({ garbage: 0, freed: 0, collections: 1 });
});

it('calls memory tight only while the process is busy near its limit', () => {
  const { state, run, release } = idleProcess(330, 512);
  expect(release.isTight).toBe(false);
  run(5, 1);
  expect(release.isTight).toBe(true);
  state.data = 100;
  run(1, 1);
  expect(release.isTight).toBe(false);
});

it('returns deleted data, although the process has not grown', () => {
  const { state, run } = idleProcess();
  Object.assign(state, { data: 0, garbage: 100 });
  run(2);
  expect(state).toMatchObject({ garbage: 0, freed: 0 });
});

it('does nothing in the short pauses of a bursty client', () => {
  const { state, run } = idleProcess();
  Object.assign(state, { garbage: 100, freed: 50 });
  for (let turn = 0; turn < 20; turn++) {
    run(1, 0.4);
    run(2, 0);
  }
  expect(state).toMatchObject({ freed: 50, collections: 0 });
});

it('gives up on memory that no collection frees', () => {
  const { state, run } = idleProcess();
  state.fixed += 500;
  run(3_600);
  expect(state.collections).toBe(3);
});

it('does not collect if trimming is enough', () => {
  const { state, run } = idleProcess();
  state.freed = 50;
  run(60);
  expect(state).toMatchObject({ freed: 0, collections: 0 });
});

it('does not collect a large heap for a small gain', () => {
  const { state, run } = idleProcess(8_000);
  state.garbage = 300;
  run(60);
  expect(state.collections).toBe(0);
});
