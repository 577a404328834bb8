import type { SecureContext } from 'node:tls';
import type { TlsConfiguration } from '@kiwi/cluster-config';
import { ConfigError, repeat } from '@kiwi/kernel';
import type { Cancel, Logger } from '@kiwi/kernel';
import type { CertificateFaults } from '@kiwi/observability';
import type { NodeWorld } from '../network/network.ts';
import { checkOptions, WrongUsage } from './check-options.ts';
import type { CheckedOptions, Refusal } from './check-options.ts';
import { pathsOf, readTlsOptions, versionOf } from './tls-options.ts';
import type { Certificate, TlsOptions } from './tls-options.ts';

/** How often the files are checked. */
const checkMs = 5_000;

type World = Pick<NodeWorld, 'clock' | 'disk'>;

/**
 * The certificate of this node with its key and authorities. It is replaced when the files change.
 * Nobody asks for that, so new files wait while they do not fit together or a peer would refuse
 * them.
 */
export class Certificates {
  readonly #configuration: TlsConfiguration;
  readonly #logger: Logger;
  readonly #listeners: ((certificate: Certificate) => void)[] = [];
  readonly #world: World;
  readonly #host: string | null;
  readonly #cancelChecks: Cancel;
  #options: CheckedOptions;
  /** Times and sizes of the files when they were last read. */
  #version: string;
  /** Why the files are not in use, or null. */
  #kept: Refusal | null = null;
  /** The refusal that the log has reported last. */
  #reportedDetail: string | undefined;
  #refreshing: Promise<void> | null = null;

  private constructor(
    configuration: TlsConfiguration,
    logger: Logger,
    world: World,
    { host, options, version }: { host: string | null; options: CheckedOptions; version: string },
  ) {
    this.#configuration = configuration;
    this.#logger = logger;
    this.#options = options;
    this.#version = version;
    this.#world = world;
    this.#host = host;
    this.#cancelChecks = repeat(world.clock, checkMs, () => void this.refresh());
    this.#reportRefusal();
  }

  /**
   * @param host by which other members connect to this node
   * @throws ConfigError `KIWI_TLS_INVALID` that names the files
   */
  static async open(
    configuration: TlsConfiguration,
    logger: Logger,
    world: World,
    host: string | null = null,
  ): Promise<Certificates> {
    try {
      const version = await versionOf(world.disk, configuration);
      const options = await checkOptions(await readTlsOptions(world.disk, configuration), {
        tls: configuration,
        host,
        nowMs: world.clock.wallClock(),
        isAuthorityKnown: false,
      });
      return new Certificates(configuration, logger, world, { host, options, version });
    } catch (cause) {
      const { message } = cause as Error;
      const files = pathsOf(configuration).join(', ');
      const hint = /decrypt|password/.test(message) ? '; check tls.key_password' : '';
      const text = `the certificate cannot be used (${files}): ${message}${hint}`;
      throw new ConfigError('KIWI_TLS_INVALID', text, { cause });
    }
  }

  /** The node shows this certificate on the connections that it accepts. */
  get current(): Certificate {
    return this.#options.incoming;
  }

  /** The node shows this certificate to a Redis that the cluster follows. */
  get outgoing(): Certificate {
    return this.#options.outgoing;
  }

  /** Connections to other members use this context. It has the outgoing certificate. */
  get context(): SecureContext {
    return this.#options.outgoingContext;
  }

  /** When the first certificate, intermediate or authority expires, in Unix milliseconds. */
  get expiresAtMs(): number {
    return this.#options.expiry.atMs;
  }

  get faults(): CertificateFaults {
    return { refused: this.#options.refusal?.reason ?? null, kept: this.#kept?.reason ?? null };
  }

  /** Calls back with each new certificate. */
  onChanged(listener: (certificate: Certificate) => void): void {
    this.#listeners.push(listener);
  }

  /** Reads the files again if they have changed, or if time may have changed what a peer says. */
  refresh(): Promise<void> {
    return (this.#refreshing ??= this.#refresh().finally(() => (this.#refreshing = null)));
  }

  stop(): void {
    this.#cancelChecks();
  }

  async #refresh(): Promise<void> {
    const { disk, clock } = this.#world;
    try {
      const reason = this.#options.refusal?.reason;
      const hasExpired = this.expiresAtMs <= clock.wallClock();
      if (reason === 'not_yet_valid' || hasExpired !== (reason === 'expired'))
        this.#options = await this.#check(this.#options);
      const version = await versionOf(disk, this.#configuration);
      if (version === this.#version && this.#kept === null) return;
      this.#version = version;
      await this.#consider(await readTlsOptions(disk, this.#configuration));
    } catch (error) {
      const reason = error instanceof WrongUsage ? 'wrong_usage' : 'unusable';
      this.#keep({ reason, detail: (error as Error).message });
    } finally {
      this.#reportRefusal();
    }
  }

  async #consider(files: TlsOptions): Promise<void> {
    const next = await this.#check(files);
    if (next.refusal === null || this.#options.refusal !== null) {
      this.#kept = null;
      this.#use(next);
      return this.#logger.info('certificate_changed', { file: this.#configuration.certificate });
    }
    this.#keep(next.refusal);
    // Other members may already show certificates of a new authority.
    const { ca } = files.incoming;
    if (String(ca) === String(this.current.ca)) return;
    const mixed = await this.#check({
      incoming: { ...this.current, ca },
      outgoing: { ...this.outgoing, ca },
    });
    if (mixed.refusal === null) this.#use(mixed);
  }

  #check(options: TlsOptions): Promise<CheckedOptions> {
    return checkOptions(options, {
      tls: this.#configuration,
      host: this.#host,
      nowMs: this.#world.clock.wallClock(),
      isAuthorityKnown: this.#options.isAuthorityKnown,
    });
  }

  #use(options: CheckedOptions): void {
    this.#options = options;
    for (const listener of this.#listeners) listener(this.current);
  }

  #keep(refusal: Refusal): void {
    if (refusal.detail !== this.#kept?.detail)
      this.#logger.warn('certificate_kept', { file: this.#configuration.certificate, ...refusal });
    this.#kept = refusal;
  }

  #reportRefusal(): void {
    const { refusal, expiry } = this.#options;
    if (refusal?.detail === this.#reportedDetail) return;
    this.#reportedDetail = refusal?.detail;
    if (refusal?.reason === 'expired') {
      const expired = new Date(expiry.atMs).toISOString();
      this.#logger.warn('certificate_expired', {
        file: expiry.file,
        expired,
        detail: refusal.detail,
      });
    } else if (refusal !== null) {
      this.#logger.warn('certificate_refused', {
        file: this.#configuration.certificate,
        ...refusal,
      });
    }
  }
}
