import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { freePorts, runProgram, serverProgram, startChild, waitUntil } from '@kiwi/test-cluster';
import type { RunningProgram } from '@kiwi/test-cluster';
import { TestNames } from '../names/test-names.ts';
import { statefulSetOf } from './manifest.ts';
import type { Manifest, StatefulSet } from './manifest.ts';

const [podsMax, shardsMax] = [4, 2];
const timeoutMs = 90_000;
const fields: Readonly<Record<string, string>> = { 'metadata.namespace': 'shop' };

/**
 * Runs the pods of a StatefulSet as local processes, with their command and environment. Only two
 * things differ: mounts are temporary folders, and each pod has its own ports on 127.0.0.1.
 */
export class LocalPods {
  readonly #root = mkdtempSync(join(tmpdir(), 'kiwi-pods-'));
  readonly #names = new TestNames();
  readonly #running = new Map<number, RunningProgram>();
  #ports: number[] = [];
  #set: StatefulSet;
  #output = '';

  private constructor(manifest: Manifest) {
    this.#set = statefulSetOf(manifest);
  }

  /** No pod runs yet, so that the caller can create the Secrets. */
  static async prepared(manifest: Manifest): Promise<LocalPods> {
    const pods = new LocalPods(manifest);
    pods.#ports = await freePorts(podsMax, shardsMax);
    await pods.#names.start();
    pods.useProgram(serverProgram);
    return pods;
  }

  /** Stands in for the image. Its `kiwi` gives each address among its arguments the local port. */
  useProgram(program: string): void {
    const edits = this.#ports.map((port, ordinal) => {
      const host = `${this.#name(ordinal)}.${this.#set.spec.serviceName}`;
      this.#names.set(host, 0, '127.0.0.1');
      return `s/${host}:7379/${host}:${port}/`;
    });
    const args = `$(echo "$@" | sed '${edits.join(';')}')`;
    const launcher = `#!/bin/sh\nexec "${process.execPath}" "${program}" ${args}\n`;
    writeFileSync(join(this.folder('bin'), 'kiwi'), launcher, { mode: 0o755 });
  }

  /** The folder of a claim or a Secret. */
  folder(name: string): string {
    mkdirSync(join(this.#root, name), { recursive: true });
    return join(this.#root, name);
  }

  createSecret(name: string, data: Record<string, string>): void {
    for (const [key, value] of Object.entries(data)) {
      writeFileSync(join(this.folder(name), key), value);
    }
  }

  port(ordinal: number): number {
    return this.#ports[ordinal] as number;
  }

  /** Restarts the pods in turn if their template has changed, and then starts the missing ones. */
  async apply(manifest: Manifest): Promise<void> {
    const { template } = this.#set.spec;
    this.#set = statefulSetOf(manifest);
    if (!isDeepStrictEqual(template, this.#set.spec.template)) {
      for (const ordinal of [...this.#running.keys()].sort((a, b) => b - a)) {
        await this.stop(ordinal);
        await this.#start(ordinal);
      }
    }
    await this.startMissing();
  }

  async startMissing(): Promise<void> {
    const all = Array.from({ length: this.#set.spec.replicas }, (_, ordinal) => ordinal);
    await Promise.all(all.filter((one) => !this.#running.has(one)).map((one) => this.#start(one)));
  }

  async stop(ordinal: number): Promise<void> {
    const child = this.#running.get(ordinal);
    this.#running.delete(ordinal);
    if (child?.kill('SIGTERM')) await once(child, 'exit');
  }

  /** Runs `kiwi` as `kubectl exec` would, and returns its output. */
  kiwi(ordinal: number, ...args: string[]): Promise<string> {
    return this.#run(ordinal, ['kiwi', ...args]);
  }

  /** Runs a pod's command, but lets Kiwi print its configuration instead of serving. */
  configuration(ordinal: number): Promise<string> {
    const printing = (word: string) => word.replace('kiwi serve', 'kiwi serve --print-config');
    return this.#run(ordinal, this.#container(ordinal).command.map(printing));
  }

  async close(): Promise<void> {
    await Promise.all([...this.#running.keys()].map((ordinal) => this.stop(ordinal)));
    this.#names.stop();
    rmSync(this.#root, { recursive: true });
  }

  #name(ordinal: number): string {
    return `${this.#set.metadata.name}-${ordinal}`;
  }

  async #run(ordinal: number, command: readonly string[]): Promise<string> {
    const { env } = this.#container(ordinal);
    const { code, output } = await runProgram('env', command, { env, timeoutMs });
    if (code !== 0) throw new Error(`${command.join(' ')} ended with ${code}: ${output}`);
    return output;
  }

  async #start(ordinal: number): Promise<void> {
    const { command, env } = this.#container(ordinal);
    const child = startChild('env', command, { env });
    this.#running.set(ordinal, child);
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (text) => (this.#output += `${this.#name(ordinal)}: ${text}`));
    }
    const { path } = this.#set.spec.template.spec.containers[0].readinessProbe.httpGet;
    await waitUntil(
      () => `${this.#name(ordinal)} is ready\n${this.#output.slice(-6000)}`,
      async () => (await fetch(`http://127.0.0.1:${this.port(ordinal)}${path}`)).ok,
      timeoutMs,
    );
  }

  #container(ordinal: number): { command: string[]; env: NodeJS.ProcessEnv } {
    const [container] = this.#set.spec.template.spec.containers;
    const env: NodeJS.ProcessEnv = {};
    // Kubernetes replaces $(NAME) by an earlier variable, and $$ by $.
    const expand = (text: string): string =>
      this.#withLocalPaths(ordinal, text).replace(/\$\$|\$\((\w+)\)/g, (all, name?: string) =>
        name === undefined ? '$' : (env[name] ?? all),
      );
    for (const { name, value = '', valueFrom = {} } of container.env) {
      const { secretKeyRef: secret, fieldRef } = valueFrom;
      if (secret) env[name] = readFileSync(join(this.folder(secret.name), secret.key), 'utf8');
      else env[name] = fieldRef ? fields[fieldRef.fieldPath] : expand(value);
    }
    if (env['KIWI_BINDING'] !== '0.0.0.0') throw new Error('Other pods could not connect.');
    return {
      command: [...container.command, ...container.args].map(expand),
      env: {
        ...env,
        ...this.#names.variables,
        PATH: `${this.folder('bin')}${delimiter}${process.env['PATH']}`,
        HOSTNAME: this.#name(ordinal),
        KIWI_BINDING: '127.0.0.1',
        KIWI_PORT: String(this.port(ordinal)),
      },
    };
  }

  #withLocalPaths(ordinal: number, text: string): string {
    const { containers, volumes } = this.#set.spec.template.spec;
    return text.replace(/(?<=^|\s)\/\w+/g, (path) => {
      const mount = containers[0].volumeMounts.find(({ mountPath }) => mountPath === path);
      if (mount === undefined) return path;
      const volume = volumes?.find(({ name }) => name === mount.name);
      const shared = volume?.secret?.secretName ?? volume?.persistentVolumeClaim?.claimName;
      return this.folder(shared ?? `${mount.name}-${this.#name(ordinal)}`);
    });
  }
}
