import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { plainReply } from '@kiwi/resp-protocol/testing';
import { serverProgram, sleep, waitUntil, withClient } from '@kiwi/test-cluster';
import { needs, needsThat } from '@kiwi/test-needs';
import { buildPreviousRelease } from '../releases/previous-build.ts';
import { previousRelease } from '../releases/release-list.ts';
import { ControlPlane } from './control-plane.ts';
import { deployPath } from './deploy-files.ts';
import { LocalPods } from './local-pods.ts';
import { chart } from './manifest.ts';
import { StandInKubelet } from './stand-in-kubelet.ts';

const withKubernetes =
  process.platform === 'linux'
    ? needs(describe, 'helm', 'gcc', 'etcd', 'kubectl', 'kube-apiserver', 'kube-controller-manager')
    : needsThat(describe, false, 'LD_PRELOAD');
const password = 'a-password';
const formerSecret = 'a-secret-for-the-members';
const nextSecret = 'the-secret-after-a-rotation';
/** The first step may have to build the previous release. */
const stepMs = 1_500_000;

withKubernetes('On a control plane, with writes throughout, the Helm chart', () => {
  const acknowledged: string[] = [];
  let plane: ControlPlane;
  let pods: LocalPods;
  let kubelet: StandInKubelet;
  let writing: Promise<void>;
  let isOver = false;

  const kubectl = (line: string) => plane.run('kubectl', ...line.split(' '));
  const ask = (pod: string, ...command: string[]) =>
    withClient({ port: pods.port(pod) }, async (client) => {
      await client.command('AUTH', password);
      return plainReply(await client.command(...command));
    });
  const until = <T>(what: string, holds: () => Promise<T>) =>
    waitUntil(
      () => `${what}\n${kubelet.output.slice(-5_000)}`,
      () => sleep(500).then(holds),
      240_000,
    );
  const untilMembers = (ids: string, pod = 'kiwi-1') =>
    until(`the voters ${ids}`, async () => {
      const rows = (await kubelet.kiwi(pod, 'members')).split('\n');
      const voters = rows.filter((row) => /\byes\b/.test(row)).map((row) => parseInt(row));
      return voters.sort().join() === ids;
    });
  const untilReady = (name = 'kiwi') =>
    until(`all pods of ${name}`, async () => {
      const { metadata, spec, status } = JSON.parse(await kubectl(`get sts ${name} -o json`));
      const counts = [status.replicas, status.readyReplicas, status.updatedReplicas];
      const isSeen = status.observedGeneration === metadata.generation;
      return isSeen && counts.every((count) => count === spec.replicas);
    });

  /** kubectl can wait forever for a pod that comes back with the same name (kubernetes#135562). */
  async function remove(what: string): Promise<void> {
    const uids = async () => {
      const listed = await kubectl(
        `get ${what} --ignore-not-found -o jsonpath={.items[*].metadata.uid}`,
      );
      return listed.match(/\S+/g) ?? [];
    };
    const former = new Set(await uids());
    await kubectl(`delete ${what} --wait=false`);
    await until(`the end of ${what}`, async () => !(await uids()).some((uid) => former.has(uid)));
  }

  async function deploy(values: object, name = 'kiwi', folder = chart): Promise<void> {
    const all = { image: { tag: 'present' }, backup: { existingClaim: 'backup' }, ...values };
    const set = `--set-json=${JSON.stringify(all)}`;
    await plane.run('helm', 'upgrade', '--install', name, folder, set).catch((cause: unknown) => {
      throw new Error(`${String(cause)}\n${kubelet.output.slice(-5_000)}`);
    });
  }

  async function apply(kind: string, name: string, fields: object): Promise<void> {
    const file = join(plane.folder, 'resource.json');
    writeFileSync(file, JSON.stringify({ apiVersion: 'v1', kind, metadata: { name }, ...fields }));
    await plane.run('kubectl', 'apply', '-f', file);
  }
  const setSecret = (secret: string) =>
    apply('Secret', 'kiwi', { stringData: { password, secret } });

  async function write(): Promise<void> {
    for (let i = 0; !isOver; await sleep(50)) {
      const key = `key:${++i}`;
      const reply = await ask(`kiwi-${i % 3}`, 'SET', key, key).catch(() => null);
      if (reply === 'OK') acknowledged.push(key);
    }
  }

  async function expectKeys(pod: string, keys: readonly string[]): Promise<void> {
    const read = () => ask(pod, 'MGET', ...keys).then((reply) => Array.isArray(reply) && reply);
    expect(await until(`a read at ${pod}`, read)).toEqual(keys);
  }

  /** Writes go on, and none so far is lost. */
  async function expectAllWrites(pod = 'kiwi-0'): Promise<void> {
    const { length } = acknowledged;
    await until('more writes', async () => acknowledged.length > length + 5);
    await expectKeys(pod, [...acknowledged]);
  }

  beforeAll(async () => {
    plane = new ControlPlane();
    pods = new LocalPods();
    await Promise.all([plane.start(), pods.prepare({ kiwi: 5, restored: 4, second: 3 })]);
    pods.addImage('registry.example/kiwi:present', serverProgram);
    kubelet = new StandInKubelet(plane, pods);
    await setSecret(formerSecret);
    const spec = { accessModes: ['ReadWriteMany'], resources: { requests: { storage: '1Gi' } } };
    await apply('PersistentVolumeClaim', 'backup', { spec });
    writing = write();
  }, stepMs);

  afterAll(async () => {
    isOver = true;
    await kubelet?.close();
    await writing;
    plane.close();
    pods.close();
  }, stepMs);

  it(
    'upgrades an installation of the previous release in place',
    async () => {
      const { commit } = previousRelease();
      const run = (program: string, ...args: string[]) =>
        execFileSync(program, args, { cwd: deployPath('..'), encoding: 'utf8', stdio: 'pipe' });
      pods.addImage('registry.example/kiwi:previous', buildPreviousRelease());
      const archive = join(plane.folder, 'previous.tgz');
      run('git', 'archive', `--output=${archive}`, '--prefix=kiwi/', `${commit}:deploy/helm/kiwi`);
      await deploy({ image: { tag: 'previous' } }, 'kiwi', archive);
      await untilReady();
      await expectAllWrites();
      await deploy({});
      await untilReady();
      await expectAllWrites();
    },
    stepMs,
  );

  it(
    'rebuilds a member whose volume is deleted',
    async () => {
      await remove('pvc/data-kiwi-0 pod/kiwi-0');
      await until('a rebuild', async () => /kiwi-0: .*recovery_finished/.test(kubelet.output));
      await untilMembers('1,2,3');
      await expectAllWrites();
    },
    stepMs,
  );

  it(
    'scales to five and back, and again with the volume of a removed member',
    async () => {
      for (const [nodes, ids] of [
        [5, '1,2,3,4,5'],
        [3, '1,2,3'],
        [4, '1,2,3,6'],
        [3, '1,2,3'],
      ] as const) {
        await deploy({ nodes });
        await untilReady();
        await untilMembers(ids);
        await expectAllWrites(`kiwi-${nodes - 1}`);
      }
    },
    stepMs,
  );

  it(
    'rotates the cluster secret without a restart',
    async () => {
      for (const secret of [`${nextSecret}\n${formerSecret}`, nextSecret]) {
        const changes = () => kubelet.output.match(/secret_changed/g)?.length ?? 0;
        const before = changes();
        await setSecret(secret);
        await until('all pods have the secret', async () => changes() >= before + 3);
      }
      await kubelet.killAll();
      await expectAllWrites();
    },
    stepMs,
  );

  it(
    'restores into a new release, whose first image was bad, and scales it with shards',
    async () => {
      const keys = [...acknowledged];
      await until('a backup', () => kubelet.kiwi('kiwi-1', 'backup'));
      const values = {
        shards: 2,
        auth: { existingSecret: 'kiwi' },
        backup: {},
        restore: { from: '/source' },
        extraVolumes: [{ name: 'source', persistentVolumeClaim: { claimName: 'backup' } }],
        extraVolumeMounts: [{ name: 'source', mountPath: '/source' }],
      };
      await deploy({ ...values, image: { tag: 'missing' } }, 'restored');
      await until('its pods', () => kubectl('get pod restored-0 restored-1 restored-2'));
      await deploy(values, 'restored');
      await remove('pod --selector app.kubernetes.io/name=restored');
      for (const nodes of [3, 4, 3]) {
        await deploy({ ...values, nodes }, 'restored');
        await untilReady('restored');
        await until(`${nodes} balanced machines`, async () => {
          const { machines, moves } = JSON.parse(
            await kubelet.kiwi('restored-1', 'members', '--json'),
          );
          return machines.length === nodes && moves.length === 0;
        });
        await expectKeys(`restored-${nodes - 1}`, keys);
      }
      await expectAllWrites();
    },
    stepMs,
  );

  it(
    'installs a new cluster in one step',
    async () => {
      await plane.run('helm', 'uninstall', 'restored');
      await remove('pod,pvc --selector app.kubernetes.io/name=restored');
      await deploy({ auth: { existingSecret: 'kiwi' }, backup: {} }, 'restored');
      await untilReady('restored');
      await untilMembers('1,2,3', 'restored-1');
      expect(await ask('restored-0', 'DBSIZE')).toBe(0);
    },
    stepMs,
  );

  it(
    'passes its hook while the objects that the same upgrade creates are missing',
    async () => {
      const values = {
        auth: { existingSecret: 'later' },
        tls: { existingSecret: 'later' },
        backup: { keySecret: 'later', s3: { url: 's3://later', existingSecret: 'later' } },
        serviceAccountName: 'later',
        extraEnv: [{ name: 'LATER', valueFrom: { secretKeyRef: { name: 'later', key: 'a' } } }],
        extraVolumes: [
          { name: 'file', secret: { secretName: 'later' } },
          { name: 'claim', persistentVolumeClaim: { claimName: 'later' } },
        ],
      };
      await deploy(values, 'second');
      await deploy(values, 'second');
      expect(await plane.run('helm', 'status', 'second')).toContain('REVISION: 2');
      await plane.run('helm', 'uninstall', 'second');
    },
    stepMs,
  );

  it(
    'installs a standby site, to which the voters can move',
    async () => {
      const standbyOf = ['restored-0.restored-members:7379', 'restored-1.restored-members:7379'];
      await ask('restored-0', 'SET', 'site', 'site');
      await deploy({ auth: { existingSecret: 'kiwi' }, backup: {}, standbyOf }, 'second');
      await untilReady('second');
      await untilMembers('1,2,3', 'second-1');
      await kubelet.kiwi('second-0', 'switchover', '101,102,103');
      await untilMembers('101,102,103', 'restored-1');
      await expectKeys('second-2', ['site']);
    },
    stepMs,
  );
});
