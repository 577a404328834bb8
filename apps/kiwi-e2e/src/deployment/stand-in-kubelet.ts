import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { sleep } from '@kiwi/test-cluster';
import type { RunningProgram } from '@kiwi/test-cluster';
import type { ControlPlane } from './control-plane.ts';
import type { LocalPods } from './local-pods.ts';
import { requiredSecrets } from './manifest.ts';
import type { Pod } from './manifest.ts';

interface Running {
  readonly pod: Pod;
  readonly child: RunningProgram;
  isStopping?: boolean;
}

type Secret = Pick<Pod, 'metadata'> & { readonly data?: Readonly<Record<string, string>> };

const hasEnded = ({ child }: Running) => child.exitCode !== null || child.signalCode !== null;

const hasAll = (objects: readonly Pick<Pod, 'metadata'>[], names: readonly string[]) =>
  names.every((name) => objects.some(({ metadata }) => metadata.name === name));

/** Acts as scheduler and kubelet: runs the pods of a control plane, and reports on them. */
export class StandInKubelet {
  output = '';
  readonly #plane: ControlPlane;
  readonly #pods: LocalPods;
  /** By the name of the pod. */
  readonly #running = new Map<string, Running>();
  /** The uid of the claim to which each folder belongs. */
  readonly #claims = new Map<string, string | undefined>();
  readonly #loop: Promise<void>;
  #isClosed = false;

  constructor(plane: ControlPlane, pods: LocalPods) {
    this.#plane = plane;
    this.#pods = pods;
    this.#loop = this.#run();
  }

  /** Runs `kiwi` in a pod. */
  kiwi(name: string, ...args: string[]): Promise<string> {
    return this.#pods.run((this.#running.get(name) as Running).pod, ['kiwi', ...args]);
  }

  /** Ends the processes of all pods at once, as a power cut would. */
  killAll(): Promise<unknown> {
    const living = [...this.#running.values()].filter((one) => !hasEnded(one));
    return Promise.all(living.map(({ child }) => child.kill('SIGKILL') && once(child, 'exit')));
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#loop;
    await this.killAll();
  }

  async #run(): Promise<void> {
    for (; !this.#isClosed; await sleep(400))
      await this.#look().catch((error: unknown) => (this.output += `kubelet: ${String(error)}\n`));
  }

  async #list<Item>(path: string): Promise<readonly Item[]> {
    return ((await this.#plane.call('GET', path)) as { items: Item[] }).items;
  }

  async #look(): Promise<void> {
    const pods = await this.#list<Pod>('pods');
    const secrets = await this.#list<Secret>('secrets?fieldSelector=type=Opaque');
    for (const { metadata, data = {} } of secrets) {
      const files = Object.entries(data).map(([key, text]) => [key, Buffer.from(text, 'base64')]);
      this.#pods.writeSecret(metadata.name, Object.fromEntries(files));
    }
    const claims = await this.#list<Pick<Pod, 'metadata'>>('persistentvolumeclaims');
    for (const { name, uid } of claims.map(({ metadata }) => metadata)) {
      if (this.#claims.get(name) !== uid) rmSync(this.#pods.folder(name), { recursive: true });
      this.#claims.set(name, uid);
    }
    const usable = claims.filter((one) => !one.metadata.deletionTimestamp);
    for (const pod of pods) {
      const wanted = pod.spec.volumes.flatMap((one) => one.persistentVolumeClaim?.claimName ?? []);
      if (pod.spec.nodeName !== undefined) await this.#sync(pod);
      else if (hasAll(usable, wanted) && hasAll(secrets, requiredSecrets(pod))) {
        const binding = { metadata: { name: pod.metadata.name }, target: { name: 'local' } };
        await this.#plane.call('POST', `pods/${pod.metadata.name}/binding`, binding);
      }
    }
  }

  async #sync(pod: Pod): Promise<void> {
    const { name, uid, deletionTimestamp } = pod.metadata;
    const known = this.#running.get(name);
    const running = known?.pod.metadata.uid === uid ? known : undefined;
    const isDown = running === undefined || hasEnded(running);
    if (deletionTimestamp !== undefined && isDown) {
      this.#pods.forget(pod);
      await this.#plane.call('DELETE', `pods/${name}?gracePeriodSeconds=0`);
    } else if (deletionTimestamp !== undefined) {
      if (running) running.isStopping ??= running.child.kill('SIGTERM');
    } else if (pod.spec.restartPolicy === 'Never' && running !== undefined) {
      if (isDown) await this.#report(pod, running.child.exitCode === 0 ? 'Succeeded' : 'Failed');
    } else if (isDown) this.#start(pod);
    else {
      const url = `http://127.0.0.1:${this.#pods.port(name)}/readyz`;
      const answer = await fetch(url, { signal: AbortSignal.timeout(3_000) }).catch(() => null);
      await answer?.body?.cancel();
      await this.#report(pod, 'Running', answer?.ok);
    }
  }

  #start(pod: Pod): void {
    const { name } = pod.metadata;
    const child = this.#pods.start(pod);
    if (child === null) return;
    this.#running.set(name, { pod, child });
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (text) => (this.output += `${name}: ${text}`));
  }

  async #report({ metadata, status }: Pod, phase: string, isReady = false): Promise<void> {
    const ready = { type: 'Ready', status: isReady ? 'True' : 'False' };
    if (status?.phase === phase && status.conditions?.[0]?.status === ready.status) return;
    const conditions = [{ ...ready, lastTransitionTime: new Date().toISOString() }];
    const patch = { status: { phase, conditions } };
    await this.#plane.call('PATCH', `pods/${metadata.name}/status`, patch);
  }
}
