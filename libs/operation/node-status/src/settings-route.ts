import type { AdminRoute } from '@kiwi/admin-api';
import type { SettingsReport } from '@kiwi/admin-api/health';
import { compareSettings } from '@kiwi/redis-server';
import type { RedisServer } from '@kiwi/redis-server';

export function settingsRoute({ context }: RedisServer): AdminRoute {
  return {
    method: 'GET',
    path: '/cluster/settings',
    purpose: 'metrics',
    summary: 'The settings that differ between nodes, and those that CONFIG SET overrides.',
    async handle() {
      const report: SettingsReport = await compareSettings(context);
      return { headers: { 'content-type': 'application/json' }, body: JSON.stringify(report) };
    },
  };
}
