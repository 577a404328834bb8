import { formatDouble } from '@kiwi/datatypes';
import type { ReadonlyValue } from '@kiwi/keyspace';

/** A call ends with the element that reaches this size. Each word counts beyond its bytes. */
const callBytes = 128 * 1024;
const wordBytes = 16;

/**
 * The commands that add the elements of a hash, list, set or sorted set to a key. Each of their
 * replies is an integer.
 */
export function addingCalls(key: string, value: ReadonlyValue): string[][] {
  const calls: string[][] = [];
  let call: string[] = [];
  let room = 0;
  const add = (name: string, ...words: string[]) => {
    if (room <= 0) {
      call = [name, key];
      room = callBytes;
    }
    if (call.length === 2) calls.push(call);
    call.push(...words);
    for (const { length } of words) room -= length + wordBytes;
  };
  if (typeof value !== 'object') return calls;
  if (value.type === 'set') value.forEach((member) => add('SADD', member));
  else if (value.type === 'list') value.forRange(0, value.size, (text) => add('RPUSH', text));
  else if (value.type === 'zset') {
    value.forRange(0, value.size, (member, score) => add('ZADD', formatDouble(score), member));
  } else if (value.type === 'hash') {
    value.forEach((text, field) => {
      const deadlineMs = value.deadlineOf(field);
      if (deadlineMs === undefined) add('HSET', field, text);
      else calls.push(['HSETEX', key, 'PXAT', String(deadlineMs), 'FIELDS', '1', field, text]);
    });
  }
  return calls;
}
