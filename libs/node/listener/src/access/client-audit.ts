import type { AuditLog } from '@kiwi/observability';
import type { RedisServer } from '@kiwi/redis-server';
import { FailedLogins } from './failed-logins.ts';

/**
 * Records in the audit log what the clients of a Redis server do.
 * @param now monotonic ms
 */
export function clientAudit(audit: AuditLog, now: () => number): RedisServer['context']['audit'] {
  const failedLogins = new FailedLogins(audit, now);
  return {
    authenticationFailed: (client, user) => failedLogins.record(client, user),
    parameterSet: (client, setting, value) =>
      audit.record('config_changed', { client, setting, value }),
    commandSent: (call) => audit.record('admin_command', call),
    clientKilled: (client, by) => audit.record('client_killed', { client, by }),
  };
}
