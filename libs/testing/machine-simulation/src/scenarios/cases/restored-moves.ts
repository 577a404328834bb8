// Restores of moments at which slots move.
import { clientAt, expectReply } from '../cast.ts';
import { endMoves, keepTable, moveUntil, movingCastOf, shrinking } from '../moving-cast.ts';
import { untilStep } from '../resharding-cast.ts';
import {
  append,
  at,
  before,
  completeBackup,
  expectRestore,
  otherList,
  push,
  settings,
} from '../restoring.ts';
import type { Scenario } from '../run-scenario.ts';

/** A released move counts as done, and a command that was turned back as one that never came. */
export const restoreOfReleasedMove: Scenario = {
  ...shrinking,
  settings,
  async play(stage) {
    const { scheduler } = stage;
    const { target, bystander } = await movingCastOf(stage);
    const client = await clientAt(stage, bystander);
    await completeBackup(stage);
    for (const element of ['e1', 'e2', 'e3']) await append(stage, client, element, otherList);
    keepTable(stage, bystander);
    await moveUntil(stage, 'RELEASE');
    target.loop.pause();
    void client.send(push('e2', otherList));
    await scheduler.sleep(50);
    // So it is never sent again.
    bystander.loop.end();
    const releasedMs = scheduler.now;
    await scheduler.sleep(200);
    target.loop.resume();
    await endMoves(stage);
    await expectReply(await clientAt(stage, target), `LLEN ${otherList}`, 3);
    const store = await completeBackup(stage);
    await expectRestore(stage, store, at(releasedMs), 'e1,e2,e3');
    await expectRestore(stage, store, before(push('e2', otherList)), 'e1');
  },
};

/** By the clocks, ACTIVATE comes before RELEASE. A moment between them has each slot once. */
export const restoreOfSkewedMove: Scenario = {
  ...shrinking,
  settings,
  async play(stage) {
    const { source } = await movingCastOf(stage);
    const { clock } = source.machine;
    await completeBackup(stage);
    await append(stage, await clientAt(stage, source), 'e1', otherList);
    await moveUntil(stage, 'PIECE');
    clock.stepMs = 200;
    await untilStep(stage, 'RELEASE');
    clock.correct();
    const betweenMs = stage.scheduler.now + 100;
    await stage.scheduler.sleep(1_000);
    await expectRestore(stage, await completeBackup(stage), at(betweenMs), 'e1');
  },
};
