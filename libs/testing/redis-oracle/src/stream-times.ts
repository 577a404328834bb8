import type { Reply } from '@kiwi/resp-protocol/testing';

/** Labels in replies of XINFO that precede a time or a duration. */
const timeLabels = new Set(['idle', 'seen-time', 'inactive', 'active-time']);

/** Fields of XINFO from Redis 8.6 and 8.8. Kiwi shows them only for a stream that needs them. */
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
 * Extracts the times from a reply of XPENDING, XREADGROUP or XINFO. They follow their labels, or
 * precede the delivery count of a pending entry.
 * @param actual Kiwi's reply, which decides whether the later fields are compared
 */
export function timedReply(reply: Reply, actual: Reply = reply): TimedReply {
  const times: number[] = [];
  const rest = withoutTimes(hasLaterFields(actual) ? reply : withoutLaterFields(reply), times);
  return { rest, times };
}

function isLaterLabel(reply: Reply | undefined): boolean {
  return reply?.type === 'bulk' && laterLabels.has(reply.value);
}

function hasLaterFields(reply: Reply): boolean {
  if (reply.type === 'map') return reply.entries.some(([label]) => isLaterLabel(label));
  return 'items' in reply && reply.items.some(isLaterLabel);
}

function withoutLaterFields(reply: Reply): Reply {
  if (reply.type === 'map') {
    const kept = reply.entries.filter(([label]) => !isLaterLabel(label));
    return { ...reply, entries: kept.map(([label, value]) => [label, withoutLaterFields(value)]) };
  }
  if (!('items' in reply)) return reply;
  const kept = reply.items.filter((_, i, items) => !isLaterLabel(items[i - (i % 2)]));
  return { ...reply, items: kept.map(withoutLaterFields) };
}

function withoutTimes(reply: Reply, times: number[]): unknown {
  if (reply.type === 'map') return ['map', labelled(reply.entries.flat(), times)];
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

/** Id, perhaps the consumer or the fields, time, count. */
function isPendingEntry(items: readonly Reply[]): boolean {
  const types = items.map(({ type }) => type).join();
  return /^bulk,(?:bulk,|array,)?integer,integer$/.test(types);
}

function valueOf(reply: Reply | undefined): number {
  return reply?.type === 'integer' ? Number(reply.value) : 0;
}
