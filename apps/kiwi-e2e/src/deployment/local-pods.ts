import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { freePorts, runProgram, startChild } from '@kiwi/test-cluster';
import type { RunningProgram } from '@kiwi/test-cluster';
import { TestNames } from '../names/test-names.ts';
import { namespace } from './control-plane.ts';
import type { Pod } from './manifest.ts';

const shardsMax = 2;

/**
 * Runs pods as local processes, with their command and environment. Only two things differ: mounts
 * are temporary folders, and each pod has its own ports on 127.0.0.1.
 */
export class LocalPods {
  readonly #root = mkdtempSync(join(tmpdir(), 'kiwi-pods-'));
  readonly #names = new TestNames();
  /** By the host name of each pod. */
  readonly #ports = new Map<string, number>();
  readonly #images = new Map<string, string>();

  /** @param sizes the most pods of each StatefulSet */
  async prepare(sizes: Readonly<Record<string, number>>): Promise<void> {
    const hosts = Object.entries(sizes).flatMap(([name, length]) =>
      Array.from({ length }, (_, ordinal) => `${name}-${ordinal}.${name}-members`),
    );
    const ports = await freePorts(hosts.length, shardsMax);
    for (const [i, host] of hosts.entries()) this.#ports.set(host, ports[i] as number);
    await this.#names.start();
  }

  /** Stands in for an image. Its `kiwi` gives each address among its arguments the local port. */
  addImage(image: string, program: string): void {
    const edits = Array.from(this.#ports, ([host, port]) => `s/${host}:7379/${host}:${port}/g`);
    const args = `$(echo "$@" | sed '${edits.join(';')}')`;
    const folder = this.folder(`image-${this.#images.size}`);
    const launcher = `#!/bin/sh\nexec "${process.execPath}" "${program}" ${args}\n`;
    writeFileSync(join(folder, 'kiwi'), launcher, { mode: 0o755 });
    this.#images.set(image, folder);
  }

  /** The folder of a claim or a Secret. */
  folder(name: string): string {
    mkdirSync(join(this.#root, name), { recursive: true });
    return join(this.#root, name);
  }

  writeSecret(name: string, data: Readonly<Record<string, string | Buffer>>): void {
    for (const [key, value] of Object.entries(data)) {
      writeFileSync(join(this.#root, 'next'), value);
      renameSync(join(this.#root, 'next'), join(this.folder(name), key));
    }
  }

  /** The pod of a job does not listen, and gets the port of the first pod. */
  port(name: string): number {
    return this.#ports.get(hostOf(name)) ?? ([...this.#ports.values()][0] as number);
  }

  /** Returns null if there is no such image. */
  start(pod: Pod): RunningProgram | null {
    if (!this.#images.has(pod.spec.containers[0].image)) return null;
    this.#names.set(hostOf(pod.metadata.name), 0, '127.0.0.1');
    const { command, env } = this.#container(pod);
    return startChild('env', command, { env });
  }

  forget({ metadata }: Pod): void {
    this.#names.set(hostOf(metadata.name), 0);
  }

  /** Runs a command as `kubectl exec` would, or else the pod's own with an edit of each word. */
  async run(pod: Pod, what: readonly string[] | ((word: string) => string)): Promise<string> {
    const { command, env } = this.#container(pod);
    const words = typeof what === 'function' ? command.map(what) : what;
    const { code, output } = await runProgram('env', words, { env });
    if (code !== 0) throw new Error(`${words.join(' ')} ended with ${code}: ${output}`);
    return output;
  }

  close(): void {
    this.#names.stop();
    rmSync(this.#root, { recursive: true, maxRetries: 5 });
  }

  #container(pod: Pod): { command: string[]; env: NodeJS.ProcessEnv } {
    const [container] = pod.spec.containers;
    const env: NodeJS.ProcessEnv = {};
    // Kubernetes replaces $(NAME) by an earlier variable, and $$ by $.
    const expand = (text: string): string =>
      this.#withLocalPaths(pod, text).replace(/\$\$|\$\((\w+)\)/g, (all, name?: string) =>
        name === undefined ? '$' : (env[name] ?? all),
      );
    for (const { name, value = '', valueFrom = {} } of container.env) {
      const { secretKeyRef: secret, fieldRef } = valueFrom;
      const file = secret && join(this.folder(secret.name), secret.key);
      if (file === undefined)
        env[name] = fieldRef ? fieldOf(pod, fieldRef.fieldPath) : expand(value);
      else if (existsSync(file)) env[name] = readFileSync(file, 'utf8');
    }
    if (env['KIWI_BINDING'] !== '0.0.0.0') throw new Error('Other pods could not connect.');
    return {
      command: [...container.command, ...container.args].map(expand),
      env: {
        ...env,
        ...this.#names.variables,
        PATH: `${this.#images.get(container.image)}${delimiter}${process.env['PATH']}`,
        HOSTNAME: pod.metadata.name,
        KIWI_BINDING: '127.0.0.1',
        KIWI_SERVER_EXTRA_BINDINGS: undefined,
        KIWI_PORT: String(this.port(pod.metadata.name)),
      },
    };
  }

  #withLocalPaths({ spec: { containers, volumes } }: Pod, text: string): string {
    return text.replace(/(?<=^|[\s"])\/\w+/g, (path) => {
      const mount = containers[0].volumeMounts.find(({ mountPath }) => mountPath === path);
      if (mount === undefined) return path;
      const { secret, persistentVolumeClaim: claim } =
        volumes.find(({ name }) => name === mount.name) ?? {};
      return this.folder(secret?.secretName ?? claim?.claimName ?? mount.name);
    });
  }
}

const hostOf = (pod: string) => `${pod}.${pod.replace(/-\d+$/, '')}-members`;

function fieldOf({ metadata }: Pod, path: string): string {
  const [, label] = /^metadata.labels\['(.*)']$/.exec(path) ?? [];
  return label === undefined ? namespace : (metadata.labels[label] ?? '');
}
