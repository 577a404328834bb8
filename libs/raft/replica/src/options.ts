import { X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import { isServiceName, parseMember } from '@kiwi/cluster-config';
import { messageOf, silentLogger } from '@kiwi/kernel';
import type { LogFields, Logger } from '@kiwi/kernel';
import { objectionToListening } from '@kiwi/raft-transport';
import { checkSignal } from './abort.ts';
import { demand, demandOnly } from './errors.ts';
import { checkMachine } from './machine/machine.ts';
import type { AnyMachine } from './machine/machine.ts';
import { worldOf } from './world.ts';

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
  /** Where a new or moved member finds its cluster: the `host:port` of members, or SRV names. */
  readonly join?: string | readonly string[] | undefined;
  /** Where to listen. Default: at `address`. */
  readonly listen?: { readonly host: string; readonly port: number } | undefined;
  /** At least 16 characters that all members know. Only a member on loopback may have none. */
  readonly secret?: string | undefined;
  /** Encrypts all connections. Each is PEM, and the certificate names the host of `address`. */
  readonly tls?: Readonly<Record<'key' | 'cert' | 'ca', string | Buffer>> | undefined;
  /** How long a call keeps trying. Default: 10 seconds. */
  readonly timeoutMs?: number | undefined;
  /**
   * A leader that is silent for once to twice this time is replaced. From 50 ms to 10 minutes, and
   * the same on all members. Default: 1 second.
   */
  readonly electionTimeoutMs?: number | undefined;
  /** How long the cluster remembers a request id, at least. Default: 10 minutes. */
  readonly requestIdMs?: number | undefined;
  /** The log between two snapshots. Default: 16 MiB, or the last snapshot's size if it is more. */
  readonly snapshotLogBytes?: number | undefined;
  /** Ends the wait of `openReplica`. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Receives the events of the log and the transport, and may be `console`. Default: errors become
   * process warnings.
   */
  readonly logger?: (Omit<Logger, 'child'> & Partial<Logger>) | undefined;
}

const optionNames = [
  'id',
  'directory',
  'address',
  'machine',
  'join',
  'listen',
  'secret',
  'tls',
  'timeoutMs',
  'requestIdMs',
  'snapshotLogBytes',
  'signal',
  'logger',
  'electionTimeoutMs',
];

export type Settings = ReturnType<typeof settingsOf>;

export function checkMember(options: MemberOptions, moreNames: readonly string[] = []): void {
  demandOnly('the options', options, [...optionNames, ...moreNames]);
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
  const { electionTimeoutMs = 1000 } = options;
  demand(
    Number.isInteger(electionTimeoutMs) && electionTimeoutMs >= 50 && electionTimeoutMs <= 600_000,
    'electionTimeoutMs must be a whole number from 50 to 600000',
  );
  checkSignal(options.signal ?? undefined);
  const seeds = [options.join ?? []].flat();
  for (const seed of seeds) if (!isServiceName(seed)) placeOf('join', seed);
  demand(typeof listen.host === 'string' && listen.port > 0, 'listen needs a host and a port');
  const exposure = objectionToListening(listen.host, secret !== undefined);
  if (exposure !== null) demand(false, exposure);
  if (secret !== undefined) {
    demand(typeof secret === 'string' && secret.length >= 16, 'secret needs 16 characters or more');
  }
  if (tls !== undefined) checkTls(tls);
  const world = worldOf(options);
  const warn = (text: string) => world.warn(`Member ${id}: ${text}`);
  const warnings: Logger = {
    ...silentLogger,
    error: (event: string, fields: LogFields = {}) => warn(`${event} ${JSON.stringify(fields)}`),
    child: () => warnings,
  };
  const logger = completeLogger(options.logger ?? warnings);
  return {
    ...options,
    seeds,
    listen,
    timeoutMs,
    electionTimeoutMs,
    requestIdMs,
    logger,
    warn,
    world,
  };
}

function completeLogger(given: NonNullable<ReplicaOptions['logger']>, own: LogFields = {}): Logger {
  if (typeof given.child === 'function') return given as Logger;
  const at = (level: Exclude<keyof Logger, 'child'>) => {
    demand(typeof given[level] === 'function', `logger needs the function ${level}`);
    return (event: string, fields?: LogFields) => given[level](event, { ...own, ...fields });
  };
  const child = (fields: LogFields) => completeLogger(given, { ...own, ...fields });
  return { debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error'), child };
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
