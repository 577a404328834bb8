import type { Reply } from '@kiwi/resp-protocol/testing';

/** Labels in replies of XINFO that precede a time or a duration. */
const timeLabels = new Set(['idle', 'seen-time', 'inactive', 'active-time']);

/** Fields of XINFO that came after the release that Kiwi follows: in Redis 8.6 and 8.8. */
const laterLabels = new Set([
  ...['idmp-duration', 'idmp-maxsize', 'pids-tracked', 'iids-tracked', 'iids-added'],
  ...['iids-duplicates', 'nacked-count'],
]);

/** A reply about a stream's groups, with its times separated. */
export interface TimedReply {
  /** The reply with nulls in place of the times. */
  readonly rest: unknown;
  /** Milliseconds, in the order of the reply. */
  readonly times: readonly number[];
}

/**
 * Extracts the times from a reply of XPENDING or XINFO. They follow their labels, or precede the
 * delivery count of a pending entry.
 */
export function timedReply(reply: Reply): TimedReply {
  const times: number[] = [];
  const rest = withoutTimes(reply, times);
  return { rest, times };
}

function withoutTimes(reply: Reply, times: number[]): unknown {
  if (reply.type === 'map') {
    const entries = reply.entries.filter(
      ([label]) => label.type !== 'bulk' || !laterLabels.has(label.value),
    );
    return ['map', labelled(entries.flat(), times)];
  }
  if (reply.type === 'integer') return Number(reply.value);
  if (!('items' in reply)) return reply;
  const { items } = reply;
  if (isPendingEntry(items)) {
    const [time, count] = items.slice(-2);
    times.push(valueOf(time));
    return [items.slice(0, -2), null, valueOf(count)];
  }
  return [reply.type, labelled(items, times)];
}

/** The elements of an array that may contain labels followed by values. */
function labelled(items: readonly Reply[], times: number[]): unknown[] {
  const rest: unknown[] = [];
  for (let i = 0; i < items.length; i++) {
    const item = items[i] as Reply;
    const label = item.type === 'bulk' ? item.value : '';
    const next = items[i + 1];
    if (timeLabels.has(label) && next?.type === 'integer') {
      rest.push(label, null);
      times.push(valueOf(next));
      i++;
    } else rest.push(withoutTimes(item, times));
  }
  return rest;
}

/** Id, optional consumer, time, count. */
function isPendingEntry(items: readonly Reply[]): boolean {
  const types = items.map(({ type }) => type).join();
  return types === 'bulk,bulk,integer,integer' || types === 'bulk,integer,integer';
}

function valueOf(reply: Reply | undefined): number {
  return reply?.type === 'integer' ? Number(reply.value) : 0;
}
