import { X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import { isLoopback, isServiceName, parseMember } from '@kiwi/cluster-config';
import { messageOf, silentLogger } from '@kiwi/kernel';
import type { LogFields, Logger } from '@kiwi/kernel';
import { demand, demandOnly } from './errors.ts';
import { checkMachine } from './machine/machine.ts';
import type { AnyMachine } from './machine/machine.ts';

/** Who and where a member is. */
export interface MemberOptions {
  /** Up to 64 letters, digits, dots, dashes and underscores. */
  readonly id: string;
  /** Holds the member's files. It is created if necessary. */
  readonly directory: string;
  /** The `host:port` at which the other members reach this one. */
  readonly address: string;
}

export interface ReplicaOptions extends MemberOptions {
  /** Where a new member finds its cluster: the `host:port` of any members, or SRV names. */
  readonly join?: string | readonly string[] | undefined;
  /** Where to listen. Default: at `address`. */
  readonly listen?: { readonly host: string; readonly port: number } | undefined;
  /** At least 16 characters that all members know. Only a member on loopback may have none. */
  readonly secret?: string | undefined;
  /** Encrypts all connections. Each is PEM, and the certificate names the host of `address`. */
  readonly tls?: Readonly<Record<'key' | 'cert' | 'ca', string | Buffer>> | undefined;
  /** Sends the messages of gRPC without HTTP/2, which is faster. Default: false. */
  readonly directStreams?: boolean | undefined;
  /** How long a call keeps trying. Default: 10 seconds. */
  readonly timeoutMs?: number | undefined;
  /** How long the cluster remembers a request id, at least. Default: 10 minutes. */
  readonly requestIdMs?: number | undefined;
  /** The log between two snapshots. Default: 16 MiB, or the last snapshot's size if it is more. */
  readonly snapshotLogBytes?: number | undefined;
  /** Ends the wait of `openReplica`. */
  readonly signal?: AbortSignal | undefined;
  /** Receives the events of the log and the transport. Default: errors become process warnings. */
  readonly logger?: Logger | undefined;
}

const optionNames = [
  ...['id', 'directory', 'address', 'machine', 'join', 'listen', 'secret', 'tls', 'timeoutMs'],
  ...['directStreams', 'requestIdMs', 'snapshotLogBytes', 'signal', 'logger'],
];

export type Settings = ReturnType<typeof settingsOf>;

export function checkMember(options: MemberOptions): void {
  demandOnly('the options', options, optionNames);
  const { id, directory, address } = options;
  demand(
    typeof id === 'string' && /^[\w.-]{1,64}$/.test(id),
    'id must be a string of up to 64 letters, digits, dots, dashes and underscores',
  );
  demand(typeof directory === 'string' && directory !== '', 'directory must be a path');
  placeOf('address', address);
}

export function settingsOf(options: ReplicaOptions & { readonly machine: AnyMachine }) {
  checkMember(options);
  checkMachine(options.machine);
  const { id, secret, tls, listen = placeOf('address', options.address) } = options;
  const { timeoutMs = 10_000, requestIdMs = 600_000, snapshotLogBytes = 1 } = options;
  for (const [name, value] of Object.entries({ timeoutMs, requestIdMs, snapshotLogBytes })) {
    const isInRange = Number.isInteger(value) && value > 0 && value < 2 ** 31;
    demand(isInRange, `${name} must be a whole number from 1 to ${2 ** 31 - 1}`);
  }
  const seeds = [options.join ?? []].flat();
  for (const seed of seeds) if (!isServiceName(seed)) placeOf('join', seed);
  demand(typeof listen.host === 'string' && listen.port > 0, 'listen needs a host and a port');
  if (secret === undefined) {
    demand(isLoopback(listen.host), `a member that listens on ${listen.host} needs a secret`);
  } else {
    demand(typeof secret === 'string' && secret.length >= 16, 'secret needs 16 characters or more');
  }
  if (tls !== undefined) checkTls(tls);
  demand(typeof (options.directStreams ?? false) === 'boolean', 'directStreams is true or false');
  const warn = (text: string) => process.emitWarning(`Member ${id}: ${text}`, 'ReplicaWarning');
  const logger: Logger = options.logger ?? {
    ...silentLogger,
    error: (event: string, fields: LogFields = {}) => warn(`${event} ${JSON.stringify(fields)}`),
    child: () => logger,
  };
  return { ...options, seeds, listen, timeoutMs, requestIdMs, logger, warn };
}

function checkTls(tls: NonNullable<ReplicaOptions['tls']>): void {
  demand(Boolean(tls?.key && tls.cert && tls.ca), 'tls needs key, cert and ca');
  try {
    createSecureContext(tls);
    // Node.js ignores an authority that it cannot read, and would then trust no member.
    new X509Certificate(String(tls.ca));
  } catch (error) {
    demand(false, `tls needs the content of matching PEM files, not paths: ${messageOf(error)}`);
  }
}

function placeOf(name: string, address: string): { readonly host: string; readonly port: number } {
  const place = parseMember(`1:${address}`);
  demand(
    typeof address === 'string' && typeof place !== 'string',
    `${name} must be a host:port that others can dial, such as 10.0.0.1:7001, not ${address}`,
  );
  return { host: place.host, port: place.port };
}
