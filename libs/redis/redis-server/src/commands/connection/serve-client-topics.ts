import type { Processes } from '@kiwi/rpc';
import {
  addMonitors,
  killClients,
  lastAccess,
  listClients,
  pauseClients,
  relayEvents,
  unblockClient,
  unpauseClients,
} from '../../processes/client-topics.ts';
import type { RelayEvent } from '../../processes/client-topics.ts';
import type { ServerContext } from '../../session/server-context.ts';
import type { SessionRegistry } from '../../session/session-registry.ts';
import { pushInvalidation } from '../../session/session-tracking.ts';
import { drainWrites, stillWriting } from './client-flow.ts';
import { clientLines, killByFilters } from './client-list.ts';
import { unblockForDistant } from './client-unblock.ts';

/** Answers the other processes about the clients of this one. */
export function serveClientTopics(processes: Processes, context: ServerContext): void {
  const { sessions, keyspace } = context;
  processes.serve(listClients, ({ client, args }) => clientLines({ ...client, context }, args));
  processes.serve(killClients, async ({ client, args }) => [
    await killByFilters({ ...client, context }, args),
  ]);
  processes.serve(unblockClient, async ({ args: { id, reason } }) => {
    const blocked = sessions.get(id);
    return [Number(blocked !== undefined && (await unblockForDistant(blocked, reason)))];
  });
  processes.serve(pauseClients, async ({ args: { mode, durationMs } }) => {
    sessions.pause.pause(mode, durationMs);
    if (!(await drainWrites(context))) throw new Error(stillWriting);
    return [];
  });
  processes.serve(unpauseClients, () => {
    sessions.pause.unpause();
    return [];
  });
  processes.serve(lastAccess, ({ args: { db, key } }) => [
    keyspace.databases[db]?.accesses.accessedMs(key) ?? 0,
  ]);
  processes.serve(addMonitors, ({ args: ids }) => {
    for (const id of ids) sessions.monitors.addDistant(id);
    return [];
  });
  processes.serve(relayEvents, ({ args: { name, events } }) => [deliver(sessions, name, events)]);
}

/** Returns the targets that are gone. */
function deliver(
  sessions: SessionRegistry,
  relay: string,
  events: readonly RelayEvent[],
): number[] {
  const leased = sessions.redirects.renew(relay);
  const gone = new Set<number>();
  for (const { type, target: id, text } of events) {
    const target = sessions.get(id);
    if (target === undefined || target.isEnding || target.closed) gone.add(id);
    else if (type === 'open') leased.add(id);
    else if (type === 'close') leased.delete(id);
    else if (type === 'invalidate')
      pushInvalidation(target, JSON.parse(text) as string[] | null, true);
    else if (!sessions.monitors.isClusterWide(target)) gone.add(id);
    else if (text !== '' && target.isMonitor) target.push(text);
  }
  for (const id of gone) leased.delete(id);
  return [...gone];
}
