import type { KiwiServer } from '@kiwi/kiwi-server/processes';
import type { KiwiStateMachine } from '@kiwi/state-machine';
import type { LogRecord } from '../machines/surroundings.ts';

/** Every run has these events, so their number says nothing. */
const ordinaryEvents = new Set([
  'http_request',
  'memory_limits',
  'node_started',
  'peer_connected',
  'peer_mode',
  'role',
  'log_features_enabled',
]);

/** The rare path that a log record stands for, or null. Lines for people have no name. */
export function pathOf({ event }: LogRecord): string | null {
  return ordinaryEvents.has(event) || event.includes(' ') ? null : `log ${event}`;
}

/** Counts the decisions of a state machine that no log record reports. It changes none. */
export function watchDecisions(server: KiwiServer, reached: (path: string) => void): void {
  const { origins, receipts } = server.components.coordinator.applier as KiwiStateMachine;
  watchColdReads(server, reached);
  const admit = origins.admit.bind(origins);
  origins.admit = (origin) => {
    const verdict = admit(origin);
    if (verdict !== 'next') reached(verdict === 'duplicate' ? 'resent batch' : `${verdict} batch`);
    return verdict;
  };
  const fence = origins.fence.bind(origins);
  origins.fence = (run) => {
    reached('fence');
    return fence(run);
  };
  const isNew = receipts.isNew.bind(receipts);
  receipts.isNew = (ticket, ...rest) => {
    if (isNew(ticket, ...rest)) return true;
    reached(receipts.replyTo(ticket) === undefined ? 'ticket without a reply' : 'repeated ticket');
    return false;
  };
}

/** Counts the log entries before which a member has read from its runs. */
function watchColdReads(
  { components: { keyspace } }: KiwiServer,
  reached: (path: string) => void,
): void {
  const settle = keyspace.settle.bind(keyspace);
  let known = 0;
  keyspace.settle = () => {
    const reads = keyspace.disk?.records.statistics.reads ?? 0;
    if (reads > known) reached('cold read');
    known = reads;
    settle();
  };
}
