import type { ReplySink } from '@kiwi/resp-protocol';

/**
 * Begins the reply of XREAD for `count` streams: a map or, in RESP2, an array of key-value arrays.
 */
export function beginStreams(count: number, reply: ReplySink): void {
  if (reply.protocol === 3) reply.map(count);
  else reply.array(count);
}

/** Begins the reply of one stream. Its entries follow. */
export function beginStream(key: string, reply: ReplySink): void {
  if (reply.protocol === 2) reply.array(2);
  reply.bulk(key);
}
