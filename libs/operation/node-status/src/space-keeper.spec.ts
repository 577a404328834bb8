import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it, jest } from '@jest/globals';
import { SpaceKeeper } from './space-keeper.ts';

/** A node with 1,000 bytes of data in its checkpoint, and a reserve of 80. */
function node() {
  const state = { roomBytes: 0, isDispensable: false, nowMs: 0 };
  const reserve = {
    wholeBytes: 80,
    startBytes: 40,
    bytes: 80,
    roomBytes: () => state.roomBytes,
    hold: async (bytes: number): Promise<void> => void (reserve.bytes = bytes),
  };
  const keyspace = { disk: null, memoryBytes: 1_000, changesSinceCut: 0 };
  const savingSinceMs = null as number | null;
  const checkpoints = {
    loading: null,
    savingSinceMs,
    saves: 0,
    checkpointBytes: 1_000,
    logBytes: 0,
  };
  const save = jest.fn(() => Promise.reject(new Error('ENOSPC')));
  const hurry = jest.fn();
  const keeper = new SpaceKeeper({
    reserve,
    keyspace,
    checkpoints,
    save,
    hurry,
    files: { pagesToRewrite: () => [] },
    isDispensable: async () => state.isDispensable,
    onChange: () => undefined,
    now: () => state.nowMs,
  });
  const refusesWith = async (roomBytes: number): Promise<boolean> => {
    state.roomBytes = roomBytes;
    for (let looks = 0; looks < 2; looks++) await nextTurn(keeper.look());
    return keeper.shortage !== null;
  };
  return { state, reserve, keyspace, checkpoints, save, hurry, keeper, refusesWith };
}

describe('A node with its data in memory', () => {
  it('keeps room for half of them, and resumes only with a margin', async () => {
    const { refusesWith, reserve } = node();
    expect(await refusesWith(600)).toBe(false);
    expect(await refusesWith(599)).toBe(true);
    expect(reserve.bytes).toBe(40);
    expect(await refusesWith(619)).toBe(true);
    expect(await refusesWith(620)).toBe(false);
    expect(reserve.bytes).toBe(80);
  });

  it('does not count the room that it keeps as spare', async () => {
    const { refusesWith, keeper } = node();
    expect([await refusesWith(750), keeper.spareBytes]).toEqual([false, 150]);
    expect([await refusesWith(600), keeper.spareBytes]).toEqual([false, 0]);
    expect([await refusesWith(599), keeper.spareBytes]).toEqual([true, 0]);
  });

  it('hurries a checkpoint when the log could take its room', async () => {
    const { refusesWith, checkpoints, hurry } = node();
    checkpoints.savingSinceMs = 0;
    await refusesWith(1_100);
    expect(hurry).not.toHaveBeenCalled();
    await refusesWith(1_099);
    expect(hurry).toHaveBeenCalled();
  });

  it('lets a checkpoint use that room', async () => {
    const { refusesWith, checkpoints } = node();
    checkpoints.savingSinceMs = 1;
    expect(await refusesWith(100)).toBe(false);
    expect(await refusesWith(99)).toBe(true);
  });

  it('keeps its reserve and refuses nothing until the majority needs it', async () => {
    const { refusesWith, reserve, state } = node();
    state.isDispensable = true;
    expect([await refusesWith(80), reserve.bytes]).toEqual([false, 80]);
    state.isDispensable = false;
    expect([await refusesWith(80), reserve.bytes]).toEqual([true, 40]);
  });

  it('makes an early checkpoint only while space is tight', async () => {
    const { refusesWith, keeper, save } = node();
    keeper.written(400);
    await refusesWith(1_300);
    expect(save).not.toHaveBeenCalled();
    await refusesWith(1_299);
    expect(save).toHaveBeenCalledTimes(1);
  });

  it('retries the checkpoint after a deletion, with pauses', async () => {
    const { refusesWith, keyspace, state, save } = node();
    await refusesWith(200);
    expect(save).not.toHaveBeenCalled();
    keyspace.changesSinceCut = 1;
    for (state.nowMs of [0, 999, 1_000]) await refusesWith(200);
    expect(save).toHaveBeenCalledTimes(2);
  });
});
