// Real S3-compatible stores. They listen only on 127.0.0.1, and report to nobody.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts, startChild, waitUntil } from '@kiwi/test-cluster';
import type { RunningProgram } from '@kiwi/test-cluster';
import { S3mini } from 's3mini';

export const credentials = { accessKey: 'kiwi-tests', secretKey: 'secret-of-the-tests' };

export interface StoreKind {
  readonly name: string;
  readonly program: 'minio' | 'weed';
  start(folder: string, port: number): Promise<RunningProgram>;
}

const minio: StoreKind = {
  name: 'MinIO',
  program: 'minio',
  async start(folder, port) {
    const env = {
      PATH: process.env['PATH'],
      HOME: folder,
      MINIO_ROOT_USER: credentials.accessKey,
      MINIO_ROOT_PASSWORD: credentials.secretKey,
      MINIO_UPDATE: 'off',
      MINIO_CALLHOME_ENABLE: 'off',
      MINIO_BROWSER: 'off',
    };
    const args = ['server', '--quiet', `--address=127.0.0.1:${port}`, join(folder, 'data')];
    return startChild('minio', args, { env });
  },
};

const seaweedFs: StoreKind = {
  name: 'SeaweedFS',
  program: 'weed',
  async start(folder, port) {
    const actions = ['Admin', 'Read', 'Write', 'List'];
    const identities = [{ name: 'tests', credentials: [credentials], actions }];
    const config = join(folder, 's3.json');
    await writeFile(config, JSON.stringify({ identities }));
    const services = ['master', 'volume', 'filer'].flatMap((one) => [
      `${one}.port`,
      `${one}.port.grpc`,
    ]);
    const flags = [...services, 's3.port.grpc'];
    const ports = await freePorts(flags.length);
    const args = [
      'server',
      `-dir=${folder}`,
      '-ip=127.0.0.1',
      '-ip.bind=127.0.0.1',
      '-master.telemetry=false',
      '-master.volumeSizeLimitMB=16',
      '-volume.max=100',
      '-s3',
      `-s3.config=${config}`,
      `-s3.port=${port}`,
      '-s3.port.iceberg=0',
      ...flags.map((flag, i) => `-${flag}=${ports[i]}`),
    ];
    const env = { PATH: process.env['PATH'], HOME: folder };
    return startChild('weed', args, { env, cwd: folder });
  },
};

export const storeKinds = [minio, seaweedFs];

export class ObjectStore {
  readonly endpoint: string;
  readonly process: RunningProgram;
  readonly #folder: string;

  private constructor(port: number, process: RunningProgram, folder: string) {
    this.endpoint = `http://127.0.0.1:${port}`;
    this.process = process;
    this.#folder = folder;
  }

  static async start(kind: StoreKind): Promise<ObjectStore> {
    const folder = await mkdtemp(join(tmpdir(), 'kiwi-store-'));
    const [port = 0] = await freePorts(1);
    const store = new ObjectStore(port, await kind.start(folder, port), folder);
    store.process.stdout.resume();
    store.process.stderr.resume();
    // SeaweedFS serves its first bucket at once, but blocks writes to others for its first 15 s.
    for (const bucket of ['first-probe', 'second-probe'])
      await waitUntil(`${kind.name} takes a file`, () => store.#takesFile(bucket), 90_000);
    return store;
  }

  async createBucket(name: string, isVersioned: boolean): Promise<S3mini> {
    const bucket = this.#bucket(name);
    await bucket.createBucket();
    if (isVersioned) await bucket.setBucketVersioning('Enabled');
    return bucket;
  }

  async stop(): Promise<void> {
    const isRunning = this.process.exitCode === null && this.process.signalCode === null;
    if (isRunning) await new Promise((done) => this.process.once('exit', done).kill('SIGKILL'));
    await rm(this.#folder, { recursive: true, force: true });
  }

  #bucket(name: string): S3mini {
    return new S3mini({
      accessKeyId: credentials.accessKey,
      secretAccessKey: credentials.secretKey,
      endpoint: `${this.endpoint}/${name}`,
      region: 'us-east-1',
    });
  }

  async #takesFile(name: string): Promise<boolean> {
    const bucket = this.#bucket(name);
    if (!(await bucket.bucketExists())) await bucket.createBucket();
    return (await bucket.putObject('probe', 'ready')).ok;
  }
}
