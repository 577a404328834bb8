import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { KiwiCluster, patientFlags, secretFlag, waitUntil } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { CertificateAuthority } from '../../security/certificate-authority.ts';
import { operate } from '../../shards/machines.ts';
import { patterns } from '../all-patterns.ts';
import { whileRunning } from './while-running.ts';

export interface Setup {
  readonly shards: number;
  readonly ioThreads?: number;
  readonly hasTls?: boolean;
}

/** The cache is left out, because it needs a small `maxmemory`. */
const sitePatterns = Object.keys(patterns).filter((name) => name !== 'cache');

/** A cluster with a backup, as its operator and its applications see it. */
export class Site {
  readonly cluster: KiwiCluster;
  readonly setup: Setup;
  readonly backup: string;
  readonly #flags: string[];
  readonly #authority: string | undefined;

  private constructor(cluster: KiwiCluster, setup: Setup) {
    this.cluster = cluster;
    this.setup = setup;
    this.backup = join(cluster.directory, 'backup');
    mkdirSync(this.backup);
    const { ioThreads = 1, hasTls } = setup;
    this.#flags = [secretFlag, `--io-threads=${ioThreads}`, `--backup-target=${this.backup}`];
    if (!hasTls) return;
    // The doctor would warn of a certificate that expires soon.
    const authority = new CertificateAuthority(cluster.directory, 365);
    const { certificate, key } = authority.issue('node');
    this.#authority = authority.certificate;
    this.#flags.push(`--tls-certificate=${certificate}`, `--tls-key=${key}`);
    this.#flags.push(
      `--tls-ca=${authority.certificate}`,
      '--tls-members=true',
      '--tls-clients=allowed',
    );
  }

  /** Three members that have not started yet. */
  static async prepared(setup: Setup): Promise<Site> {
    return new Site(
      await KiwiCluster.prepared(3, [...patientFlags, `--shards=${setup.shards}`]),
      setup,
    );
  }

  async start(nodes: readonly KiwiProcess[], ...flags: string[]): Promise<void> {
    for (const node of nodes) node.launch([...this.#flags, ...flags]);
    await Promise.all(nodes.map((node) => node.ready()));
  }

  /** A client that loses its connection repeats its commands, so the node must keep running. */
  withClientsAt({ port }: KiwiProcess, procedure: () => Promise<unknown>): Promise<void> {
    return whileRunning({ port, authority: this.#authority, patterns: sitePatterns }, procedure);
  }

  async untilHealthy(): Promise<void> {
    const doctor = () => operate(this.cluster.node(0), 'doctor');
    await waitUntil('doctor finds no problem', doctor);
  }
}
