import { cp, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { RespClient, plainReply } from '@kiwi/resp-protocol/testing';
import { ask, KiwiCluster, waitUntil } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { damageSegments, damages } from './damages.ts';
import type { Damage } from './damages.ts';
import { heldOfSample, sampleSize, smallLimits, writeSample } from './sample-data.ts';

/** Starts a process that must exit on its own. Returns its output in this run. */
async function refusal(node: KiwiProcess): Promise<string> {
  const before = node.output.length;
  node.launch();
  expect(await node.exited()).toBe(1);
  return node.output.slice(before);
}

/** Starts the node, by default with the flag, and waits until it votes again. */
async function rebuild(node: KiwiProcess, flags = ['--recover-from-peers']): Promise<void> {
  const before = node.output.length;
  node.launch(flags);
  await node.ready();
  await waitUntil('its vote', () => node.output.slice(before).includes('recovery_finished'));
}

async function command(node: KiwiProcess, ...args: readonly string[]): Promise<void> {
  const client = await RespClient.connect({ port: node.port });
  const reply = await client.command(...args);
  await client.close();
  expect(plainReply(reply)).toBe('OK');
}

const damageCalled = (what: string) => damages.find((damage) => damage.what === what) as Damage;

/** The folders into which damaged data was moved. */
async function putAside(data: string): Promise<string[]> {
  return (await readdir(data)).filter((name) => name.startsWith('damaged-'));
}

describe('a standalone node', () => {
  let cluster: KiwiCluster;
  afterAll(() => cluster.destroy());

  it('names the damaged data, and advises to restore a backup', async () => {
    cluster = await KiwiCluster.start(1, smallLimits);
    const node = cluster.node(0);
    await writeSample(node, 'a');
    // The node rightly ignores damage to a checkpoint that it has not finished.
    await command(node, 'SAVE');
    await node.kill();
    const [{ inflict, says }] = damages as readonly [Damage];
    await inflict(cluster.directory);
    const output = await refusal(node);
    expect(output).toMatch(says);
    expect(output.match(/a backup/g)).toHaveLength(1);
  });
});

// These tests run in order on the same cluster, and each depends on the ones before.
describe('a member of a cluster', () => {
  let cluster: KiwiCluster;
  let victim: KiwiProcess;
  beforeAll(async () => {
    cluster = await KiwiCluster.start(3, smallLimits);
    victim = cluster.node(2);
  });
  afterAll(() => cluster.destroy());
  const dataOf = (node: KiwiProcess): string =>
    join(cluster.directory, `node-${cluster.nodes.indexOf(node) + 1}`);

  it('that was away for longer than the log extends back catches up from a checkpoint', async () => {
    await victim.kill();
    await writeSample(await cluster.leader(), 'away');
    await victim.start();
    await waitUntil('the checkpoint', () => victim.output.includes('checkpoint_installed'));
    expect(await heldOfSample(victim, 'away')).toBe(sampleSize);
    // The data must survive a restart.
    await victim.kill();
    await victim.start();
    expect(await heldOfSample(victim, 'away')).toBe(sampleSize);
  });

  it('detects and names damage of every kind, and says that the others can help', async () => {
    await writeSample(await cluster.leader(), 'sound');
    // Otherwise they would repair a checkpoint.
    await cluster.kill();
    const sound = join(cluster.directory, 'sound');
    await cp(dataOf(victim), sound, { recursive: true });
    const failures: string[] = [];
    for (const { what, inflict, says } of damages) {
      await rm(dataOf(victim), { recursive: true });
      await cp(sound, dataOf(victim), { recursive: true });
      await inflict(dataOf(victim));
      const output = await refusal(victim);
      const advice = output.match(/--recover-from-peers/g)?.length;
      if (!says.test(output) || advice !== 1) failures.push(`${what}: ${output}`);
    }
    expect(failures).toEqual([]);
    await rm(dataOf(victim), { recursive: true });
    await cp(sound, dataOf(victim), { recursive: true });
    await Promise.all([cluster.node(0).start(), cluster.node(1).start()]);
  });

  it('replaces a damaged checkpoint without the flag, and keeps what it has acknowledged', async () => {
    const absent = cluster.node(0);
    const other = cluster.node(1);
    await victim.start();
    await command(victim, 'SAVE');
    // The read makes it apply all that the checkpoint of the victim holds.
    await ask(other, 'GET', 'acknowledged');
    await command(other, 'SAVE');
    await other.kill();
    await command(victim, 'SET', 'acknowledged', 'by two');
    await cluster.kill();
    // Only a member that lacks the write is there, and it is no majority.
    other.launch();
    await waitUntil('its port', () =>
      other.status().then(
        () => true,
        () => false,
      ),
    );
    for (const what of ['a flipped bit in a segment', 'a checkpoint that is gone']) {
      const { inflict, says } = damageCalled(what);
      await victim.kill();
      await inflict(dataOf(victim));
      const before = victim.output.length;
      await victim.start();
      expect(victim.output.slice(before)).toMatch(says);
      expect(victim.output.slice(before)).toContain('repair_finished');
      expect(await ask(other, 'GET', 'acknowledged')).toBe('by two');
      expect(await heldOfSample(victim, 'sound')).toBe(sampleSize);
    }
    expect(await putAside(dataOf(victim))).toEqual([]);
    await absent.start();
    await victim.kill();
  });

  it.each(
    [
      ['a flipped bit in the log'],
      ['a missing log'],
      ['a missing log', 'a manifest cut in half'],
    ].map((kinds) => [kinds.join(' and '), kinds] as const),
  )('with %s is rebuilt from the others only with the flag', async (what, kinds) => {
    const before = await putAside(dataOf(victim));
    await cluster.leader();
    for (const kind of kinds) await damageCalled(kind).inflict(dataOf(victim));
    expect(await refusal(victim)).not.toContain('repair_started');
    await rebuild(victim);
    expect(await heldOfSample(victim, 'sound')).toBe(sampleSize);
    const [newest, ...others] = await putAside(dataOf(victim));
    expect([undefined, ...before]).not.toContain(newest);
    expect(others).toEqual([]);
    // Gives the node its own checkpoint and log again, for the next damage.
    await writeSample(cluster.node(0), what);
    await waitUntil('the sample', async () => (await heldOfSample(victim, what)) === sampleSize);
    await command(victim, 'SAVE');
    await victim.kill();
  });

  it('no longer needs the flag after it was rebuilt', async () => {
    await victim.start();
    expect(await heldOfSample(victim, 'away')).toBe(sampleSize);
  });

  it('rewrites a checkpoint that was damaged while it leads, when a peer needs it', async () => {
    const leader = await cluster.leader();
    const [other] = await cluster.followers();
    if (other === undefined) throw new Error('there is no follower');
    await command(leader, 'SAVE');
    await damageSegments(dataOf(leader));
    await other.kill();
    await rm(join(dataOf(other), 'log'), { recursive: true });

    await rebuild(other);
    expect(await heldOfSample(other, 'sound')).toBe(sampleSize);
    expect(leader.output).toContain('checkpoint_damaged');
    // Its new data is intact.
    await leader.kill();
    await leader.start();
    expect(await heldOfSample(leader, 'sound')).toBe(sampleSize);
  });

  it('that was rebuilt and then loses its whole disk is rebuilt again without the flag', async () => {
    await writeSample(cluster.node(0), 'lost');
    await victim.kill();
    for (const name of ['log', 'checkpoint']) {
      await rm(join(dataOf(victim), name), { recursive: true });
    }
    await rebuild(victim, []);
    expect(await heldOfSample(victim, 'lost')).toBe(sampleSize);
  });
});
