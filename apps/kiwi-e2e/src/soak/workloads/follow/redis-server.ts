import { followedRedis, newestRedis, newestValkey, OracleServer } from '@kiwi/redis-oracle';
import { ask } from '@kiwi/test-cluster';
import { chosen } from '../../stage/plan.ts';
import type { Plan } from '../../stage/plan.ts';

export const linkTimeoutMs = 60_000;

const servers = Object.fromEntries(
  [followedRedis, newestRedis, newestValkey].map((one) => [one.program, one]),
);

export const serverOf = (plan: Plan) => chosen('server', servers, plan.server);

export function startRedis(plan: Plan): Promise<OracleServer> {
  const options = {
    'enable-debug-command': 'yes',
    'repl-diskless-sync-delay': '0',
    // Under a light load, a failover must fit into the default backlog.
    ...(plan.writesPerSecond > 1000 && { 'repl-backlog-size': '64mb' }),
    appendonly: plan.files ? 'yes' : 'no',
  };
  return OracleServer.start(options, serverOf(plan));
}

/** The value of one line of INFO. */
export async function infoOf(server: { port: number }, name: string): Promise<string | undefined> {
  return new RegExp(`^${name}:(.*)\r$`, 'm').exec(String(await ask(server, 'INFO')))?.[1];
}
