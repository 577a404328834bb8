// Real S3-compatible stores. They listen only on 127.0.0.1, and report to nobody.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { S3 } from '@aws-sdk/client-s3';
import { freePorts, startChild, waitUntil } from '@kiwi/test-cluster';
import type { RunningProgram } from '@kiwi/test-cluster';

export const credentials = { accessKey: 'kiwi-tests', secretKey: 'secret-of-the-tests' };
export const credentialVariables = {
  AWS_ACCESS_KEY_ID: credentials.accessKey,
  AWS_SECRET_ACCESS_KEY: credentials.secretKey,
};

/** Every store has this bucket. Tests share it, because SeaweedFS has volumes for only a dozen. */
export const plainBucket = 'plain';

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
  /** It does what Kiwi's own client cannot. */
  readonly client: S3;
  readonly #folder: string;

  private constructor(port: number, process: RunningProgram, folder: string) {
    this.endpoint = `http://127.0.0.1:${port}`;
    this.process = process;
    this.#folder = folder;
    // With these options, the SDK looks for nothing on the machine or at its metadata service.
    this.client = new S3({
      endpoint: this.endpoint,
      region: 'us-east-1',
      defaultsMode: 'standard',
      credentials: { accessKeyId: credentials.accessKey, secretAccessKey: credentials.secretKey },
      forcePathStyle: true,
      requestChecksumCalculation: 'WHEN_REQUIRED',
    });
  }

  static async start(kind: StoreKind): Promise<ObjectStore> {
    const folder = await mkdtemp(join(tmpdir(), 'kiwi-store-'));
    const [port = 0] = await freePorts(1);
    const store = new ObjectStore(port, await kind.start(folder, port), folder);
    store.process.stdout.resume();
    store.process.stderr.resume();
    // SeaweedFS serves its first bucket at once, but blocks writes to others for its first 15 s.
    for (const bucket of ['first', plainBucket])
      await waitUntil(`${kind.name} takes a file`, () => store.#takesFile(bucket));
    return store;
  }

  async createBucket(Bucket: string, isVersioned: boolean): Promise<void> {
    await this.client.createBucket({ Bucket });
    if (!isVersioned) return;
    await this.client.putBucketVersioning({
      Bucket,
      VersioningConfiguration: { Status: 'Enabled' },
    });
  }

  async stop(): Promise<void> {
    this.client.destroy();
    const isRunning = this.process.exitCode === null && this.process.signalCode === null;
    if (isRunning) await new Promise((done) => this.process.once('exit', done).kill('SIGKILL'));
    await rm(this.#folder, { recursive: true, force: true });
  }

  async #takesFile(Bucket: string): Promise<boolean> {
    await this.client.headBucket({ Bucket }).catch(() => this.createBucket(Bucket, false));
    await this.client.putObject({ Bucket, Key: 'probe', Body: 'ready' });
    return true;
  }
}
