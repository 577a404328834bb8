import { checkExactlyOnce } from '../../checks/exactly-once.ts';
import { isAcknowledged, replyOf, violationBy } from '../../clients/call.ts';
import type { Call, Command } from '../../clients/call.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import type { Stage } from '../../stage/stage.ts';
import { Violation } from '../../violation.ts';
import { rankOf } from './records.ts';
import type { FeedRecord } from './records.ts';
import { prefix } from './twin-feeds.ts';

const setBoth = `redis.call('SET', KEYS[2], ARGV[2]) redis.call('SET', KEYS[1], ARGV[1])`;

/** Changes a few keys, each time to another value, and finds each change among the records. */
export class Writers {
  readonly keys: readonly string[];
  readonly #stage: Stage;
  /** The keys of a pair are in one slot. */
  readonly #pairs: readonly (readonly [string, string])[];
  /** By value: the write, with its key. */
  readonly #writes = new Map<string, { readonly key: string; readonly call: Call }>();
  /** The values that were written in one step. */
  readonly #steps: (readonly [string, string])[] = [];
  readonly #deletions: Call[] = [];
  #values = 0;

  constructor(stage: Stage) {
    this.#stage = stage;
    const tags = Array.from({ length: stage.random.integer(1, 5) }, (_, i) => `${prefix}{${i}}`);
    this.#pairs = tags.map((tag) => [`${tag}a`, `${tag}b`]);
    this.keys = this.#pairs.flat();
  }

  async write(client: SimulatedClient): Promise<void> {
    const { random } = this.#stage;
    const key = random.pick(this.keys);
    if (random.chance(0.2)) return void this.#deletions.push(await client.send(['GETDEL', key]));
    if (random.chance(0.3)) return this.#writePair(client);
    const value = this.#unique();
    const lifeMs = random.pick([1, 20, 300, 3_000]);
    const expiry = random.chance(0.4) ? ['PX', String(lifeMs)] : [];
    const call = await client.send(['SET', key, value, 'GET', ...expiry]);
    this.#writes.set(value, { key, call });
  }

  /** The call that has caused a record, if its client knows that. */
  causeOf({ op, value = '' }: FeedRecord): Call | undefined {
    const call = op === 'set' ? this.#writes.get(value)?.call : undefined;
    return call !== undefined && isAcknowledged(call) ? call : undefined;
  }

  check(records: readonly FeedRecord[]): void {
    for (const [i, { id }] of records.entries()) {
      if (rankOf(id) <= rankOf(records[i - 1]?.id ?? '0'))
        throw new Violation('feeds', `the id ${id} follows ${records[i - 1]?.id}`);
    }
    const unknown = records.find(({ key }) => !this.keys.includes(key));
    if (unknown !== undefined) throw wrongRecord('nobody changed this key', unknown);
    for (const key of this.keys) {
      const own = records.filter((record) => record.key === key);
      this.#checkValues(key, own);
      this.#checkRemovals(key, own);
    }
    for (const [first, second] of this.#steps) {
      const at = records.findIndex(({ value }) => value === first);
      const [one, other] = at < 0 ? [] : records.slice(at);
      const isWhole = one?.rest === '1' && other?.rest === '0' && other.value === second;
      if (isWhole || (at < 0 && !records.some(({ value }) => value === second))) continue;
      throw violationBy('feeds', 'these keys are not one step', this.#callOf(first));
    }
  }

  async #writePair(client: SimulatedClient): Promise<void> {
    const { random } = this.#stage;
    const [a, b] = random.pick(this.#pairs);
    const values = [this.#unique(), this.#unique()] as const;
    const sets: Command[] = [
      ['SET', b, values[1]],
      ['SET', a, values[0]],
    ];
    const call = await random.pick([
      () => client.send(['MSET', b, values[1], a, values[0]]),
      () => client.send(['EVAL', setBoth, '2', a, b, ...values]),
      () => client.transaction(sets),
    ])();
    this.#steps.push(values);
    this.#writes.set(values[0], { key: a, call }).set(values[1], { key: b, call });
  }

  /** Each write has its record, in an order that explains the times and the former values. */
  #checkValues(key: string, records: readonly FeedRecord[]): void {
    const writes = [...this.#writes].filter(([, write]) => write.key === key);
    const values = records.flatMap(({ op, value = '' }) => (op === 'set' ? [value] : []));
    checkExactlyOnce(new Map(writes.map(([value, { call }]) => [value, call])), values);
    let lastSent: Call | undefined;
    for (const [i, { op, value = '' }] of records.entries()) {
      if (op !== 'set') continue;
      const call = this.#callOf(value);
      if (lastSent !== undefined && isAcknowledged(call) && call.endedMs < lastSent.sentMs)
        throw violationBy('feeds', 'the records have this order', lastSent, call);
      if (call.sentMs >= (lastSent?.sentMs ?? 0)) lastSent = call;
      const former = records[i - 1]?.op === 'set' ? records[i - 1]?.value : null;
      if (call.command[3] === 'GET' && call.outcome.kind === 'reply' && replyOf(call) !== former)
        throw violationBy('feeds', `by the records, the former value was ${former}`, call);
    }
  }

  /** Each value goes at most once, at its deadline or by the deletion that has returned it. */
  #checkRemovals(key: string, records: readonly FeedRecord[]): void {
    const calls = this.#deletions.filter(({ command }) => command[1] === key);
    const known = new Set(calls.filter((call) => typeof replyOf(call) === 'string'));
    let inDoubt = calls.filter(({ outcome }) => outcome.kind === 'unknown').length;
    for (const [i, record] of records.entries()) {
      if (record.op === 'set') continue;
      const former = records[i - 1];
      if (former?.op !== 'set') throw wrongRecord('the key did not exist', record);
      this.#stage.reached(`a feed has a record "${record.op}"`);
      if (record.op === 'del') {
        const call = [...known].find((one) => replyOf(one) === former.value);
        if (call !== undefined) known.delete(call);
        else if (--inDoubt < 0) throw wrongRecord('nobody deleted the key', record);
      } else if (!isExpiryOf(former, record)) throw wrongRecord('no such value was due', record);
    }
    for (const call of known) throw violationBy('feeds', 'a deletion has no record', call);
  }

  #callOf(value: string): Call {
    return this.#writes.get(value)?.call as Call;
  }

  #unique(): string {
    return `v${++this.#values}`;
  }
}

function isExpiryOf({ value, deadline }: FeedRecord, record: FeedRecord): boolean {
  const isDue = deadline !== undefined && rankOf(deadline) <= rankOf(record.id);
  return isDue && record.op === 'expired' && record.value === value && record.deadline === deadline;
}

function wrongRecord(what: string, record: FeedRecord): Violation {
  return new Violation('feeds', `${what}: ${JSON.stringify(record)}`);
}
