import { createHash } from 'node:crypto';

/** Scripts that are measured with EVALSHA. */
export const scripts = {
  evalsha: "return redis.call('GET', KEYS[1])",
  evalsha20: "local v for i = 1, 20 do v = redis.call('GET', KEYS[1]) end return v",
  evalshaset: "return redis.call('SET', KEYS[1], 'value')",
};

/**
 * The tests that redis-benchmark knows by name. SET and GET use random keys; the others use one key
 * with random elements.
 */
const named = ['set', 'get', 'incr', 'lpush', 'lpop', 'sadd', 'hset', 'zadd'];

/**
 * The values of `--commands`. `mixed` means four GETs per SET, with our own load generator.
 * `evalsha` is a script with one GET, `evalsha20` one with 20. Both need no log entry, unlike
 * `evalshaset`, a script with one SET.
 */
export const workloadNames = [...named, 'xadd', ...Object.keys(scripts), 'mixed'];

/** The default workloads. */
export const defaultWorkloads = ['set', 'get'];

/** The argument for redis-benchmark: the name of one of its tests, or a command as a list. */
export function benchmarkCommand(workload, valueBytes) {
  const script = scripts[workload];
  if (script !== undefined) {
    const sha = createHash('sha1').update(script).digest('hex');
    return ['EVALSHA', sha, '1', 'key:__rand_int__'];
  }
  if (workload !== 'xadd') return workload;
  // Limited, because a stream that grows forever would measure its memory.
  return ['XADD', 'mystream', 'MAXLEN', '~', '100000', '*', 'field', 'x'.repeat(valueBytes)];
}
