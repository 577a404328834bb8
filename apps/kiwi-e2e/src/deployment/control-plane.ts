import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { freePorts, runProgram, startChild, waitUntil } from '@kiwi/test-cluster';
import type { RunningProgram } from '@kiwi/test-cluster';

export const namespace = 'shop';
const controllers = 'statefulset,job,garbagecollector,serviceaccount,pvc-protection';

/** The real API server and controller manager of Kubernetes, with etcd, on 127.0.0.1. */
export class ControlPlane {
  readonly folder = mkdtempSync(join(tmpdir(), 'kiwi-kubernetes-'));
  readonly #token = randomUUID();
  readonly #children: RunningProgram[] = [];
  #origin = '';

  /** It has one namespace, which enforces the restricted Pod Security level. */
  async start(): Promise<void> {
    const [client, peer, api] = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
    this.#origin = `https://${api}`;
    const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
    const key = this.#file('key', String(privateKey.export({ type: 'pkcs1', format: 'pem' })));
    this.#launch('etcd', {
      'data-dir': join(this.folder, 'etcd'),
      'listen-client-urls': `http://${client}`,
      'advertise-client-urls': `http://${client}`,
      'listen-peer-urls': `http://${peer}`,
    });
    this.#launch('kube-apiserver', {
      'etcd-servers': `http://${client}`,
      'bind-address': '127.0.0.1',
      'advertise-address': '127.0.0.1',
      'secure-port': new URL(this.#origin).port,
      'endpoint-reconciler-type': 'none',
      'cert-dir': this.folder,
      'token-auth-file': this.#file('tokens', `${this.#token},admin,1,system:masters`),
      'service-account-issuer': this.#origin,
      'service-account-key-file': key,
      'service-account-signing-key-file': key,
    });
    const cluster = { server: this.#origin, 'insecure-skip-tls-verify': true };
    const kubeconfig = this.#file(
      'config',
      JSON.stringify({
        clusters: [{ name: 'test', cluster }],
        users: [{ name: 'test', user: { token: this.#token } }],
        contexts: [{ name: 'test', context: { cluster: 'test', user: 'test', namespace } }],
        'current-context': 'test',
      }),
    );
    await waitUntil('the API server', () => this.run('kubectl', 'get', '--raw=/readyz'), 180_000);
    const options = { kubeconfig, controllers, 'secure-port': '0', 'leader-elect': 'false' };
    this.#launch('kube-controller-manager', options);
    await this.run('kubectl', 'create', 'namespace', namespace);
    const label = 'pod-security.kubernetes.io/enforce=restricted';
    await this.run('kubectl', 'label', 'namespace', namespace, label);
  }

  /** Returns the output, and rejects if the program fails. */
  async run(program: 'kubectl' | 'helm', ...args: string[]): Promise<string> {
    // With a variable instead, a missing file would send the program to its default address.
    const all = [`--kubeconfig=${join(this.folder, 'config')}`, ...args];
    const env = { HOME: this.folder };
    const { code, output } = await runProgram(program, all, { env, timeoutMs: 400_000 });
    if (code !== 0) throw new Error(`${program} ${args.join(' ')} ended with ${code}: ${output}`);
    return output;
  }

  /** Calls the core API in the namespace. A request that is refused is the caller's to repeat. */
  async call(method: string, path: string, body?: object): Promise<unknown> {
    const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    const headers = { authorization: `Bearer ${this.#token}`, 'content-type': type };
    const url = `${this.#origin}/api/v1/namespaces/${namespace}/${path}`;
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request(url, { method, headers, rejectUnauthorized: false }, resolve)
        .on('error', reject)
        .end(JSON.stringify(body));
    });
    return json(response);
  }

  close(): void {
    for (const child of this.#children) child.kill('SIGKILL');
    rmSync(this.folder, { recursive: true, maxRetries: 5 });
  }

  #file(name: string, text: string): string {
    writeFileSync(join(this.folder, name), text);
    return join(this.folder, name);
  }

  #launch(program: string, options: Readonly<Record<string, string>>): void {
    const flags = Object.entries(options).map(([name, value]) => `--${name}=${value}`);
    const child = startChild(program, flags, {});
    for (const stream of [child.stdout, child.stderr]) stream.resume();
    this.#children.push(child);
  }
}
