import assert from 'node:assert/strict';
import { abandonUpload, outliveCheckpoints } from '../../faults/storage/abandoned-upload.ts';
import { checkMembersAgree } from '../../run/members-agree.ts';
import { eventually, untilServing } from '../../stage/waiting.ts';
import { checkpoint, clientAt, delaySyncs, expectReply, restartFromCheckpoint } from '../cast.ts';
import type { Scenario } from '../run-scenario.ts';

/** An abandoned upload ends while its page waits to be rewritten. The next checkpoint lacks it. */
export const uploadOutlivesCheckpoints: Scenario = {
  async play(stage, { leader, follower, third }) {
    assert.ok(await abandonUpload(stage, follower.machine), 'no upload has begun');
    await outliveCheckpoints(stage, 1);
    follower.machine.start();
    await untilServing(stage);
    await expectReply(await clientAt(stage, follower), 'INCR runs', 1);
    assert.equal(leader.server?.components.coordinator.stateMachine.uploads.totalBytes, 0);
    await checkpoint(leader);
    await restartFromCheckpoint(stage, third);
    await checkMembersAgree(stage);
  },
};

/** A restarted member knows the batches, watches and waits of the others' clients. */
export const clientsInCheckpoint: Scenario = {
  async play(stage, { leader, follower }) {
    const watcher = await clientAt(stage, leader);
    const worker = await clientAt(stage, leader);
    await expectReply(watcher, 'WATCH key', 'OK');
    const pop = expectReply(worker, 'BRPOP jobs 20', ['jobs', 'job']);
    await restartFromCheckpoint(stage, follower);
    await watcher.transaction([['LPUSH', 'jobs', 'job']]);
    await pop;
    await checkMembersAgree(stage);
  },
};

/** Scripts that fill several pages are there after a restart, also if a page has changed. */
export const scriptsInPages: Scenario = {
  machines: 1,
  async play(stage, { leader }) {
    const client = await clientAt(stage, leader);
    const load = (n: number) =>
      client.demand(['SCRIPT', 'LOAD', `return ${n} --${'\0'.repeat(50_000)}`]);
    await load(0);
    await checkpoint(leader);
    await expectReply(client, 'SCRIPT FLUSH', 'OK');
    const shas = [await load(1), await load(2), await load(3)];
    await restartFromCheckpoint(stage, leader);
    for (const [i, sha] of shas.entries()) {
      await expectReply(client, `EVALSHA ${String(sha)} 0`, i + 1);
    }
  },
};

/** A restart finds a change of a JSON document, a filter, suggestions, synonyms and a producer. */
export const valuesInCheckpoint: Scenario = {
  machines: 1,
  async play(stage, { leader }) {
    const client = await clientAt(stage, leader);
    // A small document is written anew with each change.
    const text = 'x'.repeat(50_000);
    await expectReply(client, `JSON.SET document $ {"count":1,"text":"${text}"}`, 'OK');
    await expectReply(client, 'BF.ADD filter item', 1);
    await expectReply(client, 'FT.SUGADD words Kiwi 1 PAYLOAD p', 1);
    await expectReply(client, 'FT.CREATE i SCHEMA t TEXT', 'OK');
    await expectReply(client, 'FT.SYNUPDATE i g tv', 'OK');
    const add = 'XADD events IDMP producer message * a b';
    const id = await client.demand(add.split(' '));
    await checkpoint(leader);
    await expectReply(client, 'JSON.NUMINCRBY document $.count 1', '[2]');
    await restartFromCheckpoint(stage, leader);
    await expectReply(client, 'JSON.GET document $.count', '[2]');
    await expectReply(client, 'BF.EXISTS filter item', 1);
    await expectReply(client, 'FT.SUGGET words k WITHPAYLOADS', ['Kiwi', 'p']);
    await expectReply(client, 'FT.SYNDUMP i', ['tv', ['g']]);
    await expectReply(client, add, id);
  },
};

/** Checkpoints that are due together follow each other, even if a member dies in its turn. */
export const membersTakeTurns: Scenario = {
  settings: { 'checkpoint-log-bytes': '100kb' },
  async play(stage, { leader }) {
    const { cluster, scheduler } = stage;
    const saving = () =>
      cluster.processes.filter(
        ({ server }) => server?.components.persistence.savingSinceMs != null,
      );
    delaySyncs(stage, 200);
    await (await clientAt(stage, leader)).demand(['SET', 'key', 'x'.repeat(105_000)]);
    await eventually(stage, () => (saving().length > 0 ? null : 'no checkpoint begins'));
    await scheduler.sleep(100);
    saving()[0]?.machine.kill();
    await eventually(stage, () => {
      const alive = cluster.processes.filter(({ machine }) => machine.isUp);
      const busy = saving().filter((one) => alive.includes(one));
      assert.ok(busy.length <= 1, 'two members write a checkpoint at the same time');
      const areDone = alive.every(({ server }) => server?.components.persistence.saves === 1);
      return areDone ? null : 'a member still waits for its turn';
    });
  },
};

/** Slow commands cause checkpoints although the log is short, and quick ones cause none. */
export const slowCommandsAreNotReplayed: Scenario = {
  machines: 1,
  async play(stage, { leader }) {
    const client = await clientAt(stage, leader);
    const { coordinator, persistence } = leader.server?.components ?? assert.fail();
    const { applier } = coordinator;
    const apply = applier.apply.bind(applier);
    let applyMs = 0;
    applier.apply = (entries) => {
      apply(entries);
      leader.machine.clock.spend(applyMs);
    };
    const savesAfter = async (commands: number, eachMs: number): Promise<number> => {
      for (let i = 0; i < commands; i++) {
        applyMs = eachMs;
        await client.demand(['INCR', 'count']);
        applyMs = 0;
        await stage.scheduler.sleep(50);
      }
      return persistence.saves;
    };
    assert.equal(await savesAfter(20, 1), 0, 'quick commands have caused a checkpoint');
    assert.equal(await savesAfter(25, 100), 2, '2.5 seconds of apply time need two checkpoints');
    assert.equal(await savesAfter(20, 1), 2, 'the same apply time has counted twice');
  },
};
