import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from '@jest/globals';
import { plainReply } from '@kiwi/resp-protocol/testing';
import { waitUntil, withClient } from '@kiwi/test-cluster';
import { needs, needsThat } from '@kiwi/test-needs';
import { LocalPods } from './local-pods.ts';
import { renderChart } from './manifest.ts';

const withPods =
  process.platform === 'linux'
    ? needs(describe, 'helm', 'gcc')
    : needsThat(describe, false, 'LD_PRELOAD');
const secrets = { password: 'a-password', secret: 'a-secret-for-the-members' };

withPods('The pods of the Helm chart', () => {
  let pods: LocalPods;
  afterEach(() => pods.close(), 90_000);

  async function prepare(values: object = {}): Promise<void> {
    pods = await LocalPods.prepared(renderChart(values));
    pods.createSecret('kiwi', secrets);
  }

  const volume = (ordinal: number) => pods.folder(`data-kiwi-${ordinal}`);
  const idOf = (ordinal: number) => Number(readFileSync(join(volume(ordinal), 'node-id'), 'utf8'));
  const ask = (port: number, ...command: string[]) =>
    withClient({ port }, async (client) => {
      await client.command('AUTH', secrets.password);
      return plainReply(await client.command(...command));
    });
  /** On a busy machine, an election may interrupt a command. */
  const operate = (...args: string[]) =>
    waitUntil(args.join(' '), () => pods.kiwi(1, ...args), 90_000);
  const untilVoters = (count: number) =>
    waitUntil(
      `${count} voters`,
      async () => {
        const metrics = await fetch(`http://127.0.0.1:${pods.port(1)}/metrics`);
        return Number(/^kiwi_raft_voters\S* (\d+)/m.exec(await metrics.text())?.[1]) === count;
      },
      90_000,
    );

  it('bootstrap, replace a volume, scale and reshard, beginning with the defaults', async () => {
    await prepare();
    await pods.startMissing();
    const keys = Array.from({ length: 100 }, (_, i) => `key:${i}`);
    await waitUntil(
      'a write',
      async () => (await ask(pods.port(0), 'MSET', ...keys.flatMap((key) => [key, key]))) === 'OK',
    );
    await pods.apply(renderChart({ bootstrap: false }));
    expect([0, 1, 2].map(idOf)).toEqual([1, 2, 3]);

    await pods.stop(0);
    rmSync(volume(0), { recursive: true });
    await waitUntil(
      'the removal of member 1',
      async () => {
        await pods.kiwi(1, 'remove', '1').catch(String);
        return !(await pods.kiwi(1, 'members')).includes('kiwi-0.');
      },
      90_000,
    );
    await pods.startMissing();
    await untilVoters(3);
    expect(idOf(0)).toBeGreaterThan(3);

    // Two volumes may draw the same id. The manual then says to delete the new one.
    do {
      rmSync(volume(3), { recursive: true });
      await pods.configuration(3);
    } while (idOf(3) === idOf(0));
    await pods.apply(renderChart({ bootstrap: false, nodes: 4 }));
    await untilVoters(4);

    await pods.apply(renderChart({ bootstrap: false, nodes: 4, shards: 2 }));
    await operate('reshard', '2', '--allow-divided');
    expect(JSON.parse(await operate('status', '--json')).shards).toHaveLength(2);
    for (const port of [pods.port(0), pods.port(3) + 1]) {
      const values = await waitUntil('a read', async () => {
        const reply = await ask(port, 'MGET', ...keys);
        return Array.isArray(reply) && reply;
      });
      expect(values).toEqual(keys);
    }
  }, 600_000);

  it('replace an empty file for their id, by the id of their data if they have some', async () => {
    await prepare();
    writeFileSync(join(volume(1), 'node-id'), '');
    expect(await pods.configuration(1)).toMatch(/^node_id = 2 /m);
    writeFileSync(join(volume(1), 'node-id'), '');
    mkdirSync(join(volume(1), 'node-77'));
    expect(await pods.configuration(1)).toMatch(/^node_id = 77 /m);
  });

  it('join from the fourth on, even during the bootstrap', async () => {
    await prepare();
    const configuration = await pods.configuration(3);
    expect(idOf(3)).toBeGreaterThan(3);
    expect(idOf(3)).toBeLessThan(1000);
    expect(configuration).toMatch(/^members = \[\]/m);
    expect(configuration).toContain('announce_host = "kiwi-3.kiwi-members"');
  });

  it('get their settings from the values', async () => {
    await prepare({
      auth: { existingSecret: 'logins', passwordKey: 'a', clusterSecretKey: 'b' },
      tls: { existingSecret: 'certificate' },
      backup: { existingClaim: 'shared', keepDays: 0 },
      settings: { maxclients: 1_000_000, masteruser: 'a$$b', 'server-grpc-reflection': false },
      hostNames: ['console.example'],
    });
    pods.createSecret('logins', { a: secrets.password, b: secrets.secret });
    const configuration = await pods.configuration(0);
    for (const text of [
      `certificate = "${pods.folder('certificate')}/tls.crt"`,
      'clients = "required"',
      'members = true',
      `target = "${pods.folder('shared')}"`,
      'keep_days = 0',
      'maxclients = 1000000',
      'masteruser = "a$$b"',
      'grpc_reflection = false',
      '"kiwi.shop.svc.cluster.local", "console.example"',
    ]) {
      expect(configuration).toContain(text);
    }
  });
});
