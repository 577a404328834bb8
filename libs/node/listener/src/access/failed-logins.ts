import type { AuditLog } from '@kiwi/observability';

/** Minimum time between two records for the same host. */
const intervalMs = 1_000;
/**
 * With this many hosts, additional ones are not recorded until some of them have been quiet for a
 * while.
 */
const hostsMax = 1_000;

interface Host {
  recordedMs: number;
  /** Attempts since the last record. */
  attempts: number;
}

/**
 * Records failed logins in the audit log, at most once a second for each host. Otherwise an
 * attacker who tries passwords could fill the disk with log lines. The metrics count every attempt.
 */
export class FailedLogins {
  readonly #audit: Pick<AuditLog, 'record'>;
  readonly #now: () => number;
  readonly #hosts = new Map<string, Host>();

  /** @param now monotonic ms */
  constructor(audit: Pick<AuditLog, 'record'>, now: () => number) {
    this.#audit = audit;
    this.#now = now;
  }

  /**
   * @param client its address: `host:port`, or the host
   * @param user null if there is no such user
   */
  record(client: string, user: string | null): void {
    const now = this.#now();
    const name = client.replace(/:\d+$/, '');
    const host = this.#hosts.get(name) ?? { recordedMs: -Infinity, attempts: 0 };
    host.attempts++;
    if (now - host.recordedMs < intervalMs) return;
    this.#forgetQuiet(now);
    if (this.#hosts.size >= hostsMax && !this.#hosts.has(name)) return;
    this.#audit.record('auth_failed', {
      client,
      user: user ?? '(unknown)',
      attempts: host.attempts,
    });
    this.#hosts.set(name, { recordedMs: now, attempts: 0 });
  }

  #forgetQuiet(now: number): void {
    if (this.#hosts.size < hostsMax) return;
    for (const [name, { recordedMs }] of this.#hosts) {
      if (now - recordedMs >= intervalMs) this.#hosts.delete(name);
    }
  }
}
