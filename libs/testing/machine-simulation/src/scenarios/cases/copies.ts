// The log has a command twice, and `--before` must end at the copy that took effect.
import {
  all,
  checkpoint,
  clientAt,
  cut,
  delaySyncs,
  longTimeOut,
  shortLog,
  withForwarder,
} from '../cast.ts';
import {
  append,
  before,
  completeBackup,
  duringOutage,
  expectRestore,
  push,
  settings,
} from '../restoring.ts';
import type { Scenario } from '../run-scenario.ts';

/** A restore ends before the first copy of a batch that is twice in the log. */
export const backupOfResentBatch: Scenario = {
  settings,
  async play(stage, { leader, follower }) {
    const client = await clientAt(stage, follower);
    await append(stage, client, 'e1');
    await completeBackup(stage);
    const mend = delaySyncs(stage, 200);
    stage.scheduler.after(100, () => leader.machine.kill());
    await append(stage, client, 'e2');
    mend();
    await expectRestore(stage, await completeBackup(stage), before(push('e2')), 'e1');
  },
};

/** It ends before the first copy of a forwarded transaction, whichever command is named. */
export const backupOfRepeatedWrite: Scenario = {
  ...withForwarder,
  settings: { ...settings, ...longTimeOut },
  async play(stage, { forwarder }) {
    const client = await clientAt(stage, forwarder);
    await append(stage, client, 'e1');
    stage.scheduler.after(5_000, cut(stage, all, forwarder));
    await client.transaction([push('e2'), push('e3')]);
    await expectRestore(stage, await completeBackup(stage), before(push('e3')), 'e1');
  },
};

/** The first copies of two forwarded writes follow their fence, so only the second ones count. */
export const backupOfFencedWrites: Scenario = {
  ...withForwarder,
  settings,
  async play(stage, { leader, follower, forwarder }) {
    const client = await clientAt(stage, forwarder);
    await append(stage, client, 'e1');
    await completeBackup(stage);
    // Each leader begins with an entry of its own, and renews the records of the directories. The
    // first other entry is the fence.
    let records = 0;
    follower.server?.components.raft.on('membership', () => records++);
    const batches = () => {
      const { lastIndex = 0, term = 0 } = follower.server?.components.raft.status ?? {};
      return lastIndex - term - records;
    };
    const batchesBefore = batches();
    const mend = delaySyncs(stage, 200);
    leader.loop.pause();
    const writes = client.pipeline([push('e2'), push('e3')]);
    while (batches() <= batchesBefore) await stage.scheduler.sleep(5);
    leader.loop.resume();
    await writes;
    mend();
    await expectRestore(stage, await completeBackup(stage), before(push('e3')), 'e1,e2');
  },
};

/** Soon after a gap, a batch reaches the log before its predecessor, and then again in its turn. */
export const backupOfEarlyBatch: Scenario = {
  settings: { ...settings, ...shortLog },
  async play(stage, { leader, follower, third }) {
    const client = await clientAt(stage, follower);
    await duringOutage(stage, async () => {
      await append(stage, client, 'e1');
      await checkpoint(leader);
    });
    // The follower does not hear that its leader is none while the first batch arrives.
    const heal = cut(stage, all, follower);
    const writes = [];
    for (const [from, to, element] of [
      [leader, third, 'e2'],
      [third, leader, 'e3'],
    ] as const) {
      await from.server?.components.raft.transferLeadership(String(to.machine.id));
      await stage.scheduler.sleep(30);
      writes.push(client.demand(push(element)));
      await stage.scheduler.sleep(30);
    }
    heal();
    await Promise.all(writes);
    await expectRestore(stage, await completeBackup(stage), before(push('e3')), 'e1,e2');
  },
};
