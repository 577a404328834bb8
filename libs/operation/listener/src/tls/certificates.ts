import { X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import type { SecureContext } from 'node:tls';
import type { TlsConfiguration } from '@kiwi/cluster-config';
import { ConfigError, repeat } from '@kiwi/kernel';
import type { Cancel, Logger } from '@kiwi/kernel';
import type { NodeWorld } from '../network/network.ts';
import { pathsOf, readTlsOptions, versionOf } from './tls-options.ts';
import type { Certificate, TlsOptions } from './tls-options.ts';

/** How often the files are checked. */
const checkMs = 5_000;
/** The extended key usage of a certificate for clients (RFC 5280, section 4.2.1.12). */
const clientAuthentication = '1.3.6.1.5.5.7.3.2';

type World = Pick<NodeWorld, 'clock' | 'disk'>;

/** Options that are known to work. */
interface CheckedOptions extends TlsOptions {
  readonly outgoingContext: SecureContext;
  /** When the first of the certificates expires, in Unix milliseconds. */
  readonly expiresAtMs: number;
}

/**
 * The certificate of this node with its key and authorities. It is replaced when the files change.
 * Tools write them one after another, so files that do not fit together wait for the next check.
 */
export class Certificates {
  readonly #configuration: TlsConfiguration;
  readonly #logger: Logger;
  readonly #listeners: ((certificate: Certificate) => void)[] = [];
  readonly #world: World;
  readonly #cancelChecks: Cancel;
  #options: CheckedOptions;
  /** Times and sizes of the files when they were last read. */
  #version: string;
  /** The expiry that the log has reported last. */
  #reportedExpiryMs = 0;

  private constructor(
    configuration: TlsConfiguration,
    logger: Logger,
    world: World,
    options: CheckedOptions,
    version: string,
  ) {
    this.#configuration = configuration;
    this.#logger = logger;
    this.#options = options;
    this.#version = version;
    this.#world = world;
    this.#cancelChecks = repeat(world.clock, checkMs, () => void this.refresh());
    this.#reportExpiry();
  }

  /** @throws ConfigError `KIWI_TLS_INVALID` that names the files */
  static async open(
    configuration: TlsConfiguration,
    logger: Logger,
    world: World,
  ): Promise<Certificates> {
    try {
      const version = await versionOf(world.disk, configuration);
      const options = await read(world, configuration);
      return new Certificates(configuration, logger, world, options, version);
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

  /** When the first of the certificates expires, in Unix milliseconds. */
  get expiresAtMs(): number {
    return this.#options.expiresAtMs;
  }

  /** Calls back with each new certificate. */
  onChanged(listener: (certificate: Certificate) => void): void {
    this.#listeners.push(listener);
  }

  /** Reads the files again if they have changed. */
  async refresh(): Promise<void> {
    try {
      const version = await versionOf(this.#world.disk, this.#configuration);
      if (version === this.#version) return;
      this.#version = version;
      this.#options = await read(this.#world, this.#configuration);
      for (const listener of this.#listeners) listener(this.current);
      this.#logger.info('certificate_changed', { file: this.#configuration.certificate });
    } catch (error) {
      this.#logger.warn('certificate_kept', { file: this.#configuration.certificate, error });
    } finally {
      this.#reportExpiry();
    }
  }

  stop(): void {
    this.#cancelChecks();
  }

  #reportExpiry(): void {
    const { expiresAtMs } = this;
    if (expiresAtMs > this.#world.clock.wallClock() || expiresAtMs === this.#reportedExpiryMs)
      return;
    this.#reportedExpiryMs = expiresAtMs;
    const { certificate, outgoingCertificate } = this.#configuration;
    this.#logger.warn('certificate_expired', {
      file: expiryOf(this.current) === expiresAtMs ? certificate : outgoingCertificate,
      expired: new Date(expiresAtMs).toISOString(),
    });
  }
}

async function read({ disk }: World, configuration: TlsConfiguration): Promise<CheckedOptions> {
  const { incoming, outgoing } = await readTlsOptions(disk, configuration);
  // It throws if the key or the ciphers do not fit.
  createSecureContext(incoming);
  const isShown = configuration.members && configuration.clientCertificates === 'required';
  if (isShown && !isForClients(outgoing)) {
    throw new Error(
      'it is for servers only, so other members would refuse it; set tls.outgoing_certificate',
    );
  }
  return {
    incoming,
    outgoing,
    outgoingContext: createSecureContext(outgoing),
    expiresAtMs: Math.min(expiryOf(incoming), expiryOf(outgoing)),
  };
}

function expiryOf({ cert }: Certificate): number {
  return Date.parse(new X509Certificate(cert).validTo);
}

/** A certificate that names no usage allows all. */
function isForClients({ cert }: Certificate): boolean {
  const usages: readonly string[] | undefined = new X509Certificate(cert).keyUsage;
  return usages?.includes(clientAuthentication) ?? true;
}
