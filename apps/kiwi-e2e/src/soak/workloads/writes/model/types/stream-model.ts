import type { SeededRandom } from '@kiwi/kernel/testing';
import type { PlainReply } from '@kiwi/resp-protocol/testing';
import { Content, contentAt, contentFor, pairsOf } from '../stored-value.ts';
import type { ContentReader } from '../stored-value.ts';
import { array, bulk, integer, nothing, ok, operation } from '../operation.ts';
import type { Operation } from '../operation.ts';
import type { KeyKind, OperationSource, Recipe } from '../operation-source.ts';

/** An entry that a consumer has not acknowledged. */
interface Pending {
  readonly consumer: string;
  readonly deliveries: number;
}

/** A consumer group. Consumers without pending entries are only checked by comparing the nodes. */
interface Group {
  lastId: string;
  readonly pending: Map<string, Pending>;
}

/** A stream, without delivery times, which only the server knows. */
class StreamContent extends Content {
  /** The entries by id, in order. Fields and values are joined by spaces. */
  readonly entries = new Map<string, string>();
  groups = new Map<string, Group>();
  lastId = '0-0';
  added = 0;

  describe(): string {
    const groups = Array.from(this.groups, ([name, { lastId, pending }]) => {
      return `${name} after ${lastId} with ${pending.size} pending`;
    });
    return `a stream of ${this.entries.size} entries, ${this.added} added, last ${this.lastId}, groups [${groups.join('; ')}]`;
  }
}

export const streamReader: ContentReader = {
  type: 'stream',
  commands: (key) => [['XINFO', 'STREAM', key, 'FULL', 'COUNT', '0']],
  parse: ([reply]) => {
    const facts = pairsOf(reply);
    const stream = new StreamContent();
    for (const [id, values] of facts.get('entries') as readonly [string, readonly string[]][]) {
      stream.entries.set(id, values.join(' '));
    }
    stream.groups = new Map((facts.get('groups') as readonly PlainReply[]).map(groupOf));
    stream.lastId = String(facts.get('last-generated-id'));
    stream.added = Number(facts.get('entries-added'));
    return stream;
  },
};

function groupOf(reply: PlainReply): [string, Group] {
  const facts = pairsOf(reply);
  const pending = new Map<string, Pending>();
  for (const entry of facts.get('pending') as readonly (readonly PlainReply[])[]) {
    const [id, consumer, , deliveries] = entry;
    pending.set(String(id), { consumer: String(consumer), deliveries: Number(deliveries) });
  }
  return [String(facts.get('name')), { lastId: String(facts.get('last-delivered-id')), pending }];
}

/** @param serial the id of the entry, larger than any before */
export function xadd(key: string, serial: number, value: string): Operation {
  const id = `${serial + 1}-1`;
  return operation(['XADD', key, id, 'value', value], (state) => {
    const stream = contentFor(state, key, StreamContent);
    stream.entries.set(id, `value ${value}`);
    stream.lastId = id;
    stream.added++;
    return bulk(id);
  });
}

/** Deletes entries by the serials with which they were added. */
function xdel(key: string, serials: readonly number[]): Operation {
  const ids = serials.map((serial) => `${serial + 1}-1`);
  return operation(['XDEL', key, ...ids], (state) => {
    const stream = contentAt(state, key, StreamContent);
    return integer(ids.filter((id) => stream?.entries.delete(id)).length);
  });
}

/** Removes the oldest entries. */
function xtrim(key: string, length: number): Operation {
  return operation(['XTRIM', key, 'MAXLEN', String(length)], (state) => {
    const entries = contentAt(state, key, StreamContent)?.entries ?? new Map<string, string>();
    const surplus = [...entries.keys()].slice(0, Math.max(0, entries.size - length));
    for (const id of surplus) entries.delete(id);
    return integer(surplus.length);
  });
}

/** Creates a group that has not read anything yet, and the stream if needed. */
export function xgroupCreate(key: string, name: string): Operation {
  return operation(['XGROUP', 'CREATE', key, name, '0', 'MKSTREAM'], (state) => {
    const { groups } = contentFor(state, key, StreamContent);
    if (groups.has(name)) return '-BUSYGROUP Consumer Group name already exists';
    groups.set(name, { lastId: '0-0', pending: new Map() });
    return ok;
  });
}

export function xreadgroup(key: string, name: string, consumer: string, count: number): Operation {
  const args = ['GROUP', name, consumer, 'COUNT', String(count), 'STREAMS', key, '>'];
  return operation(['XREADGROUP', ...args], (state) => {
    const stream = contentAt(state, key, StreamContent);
    const group = stream?.groups.get(name);
    if (stream === undefined || group === undefined) {
      return `-NOGROUP No such key '${key}' or consumer group '${name}' in XREADGROUP with GROUP option`;
    }
    const after = serialOf(group.lastId);
    const fresh = [...stream.entries].filter(([id]) => serialOf(id) > after).slice(0, count);
    if (fresh.length === 0) return nothing;
    const items = fresh.map(([id, text]) => {
      group.lastId = id;
      group.pending.set(id, { consumer, deliveries: 1 });
      return array([bulk(id), array(text.split(' ').map(bulk))]);
    });
    return array([array([bulk(key), array(items)])]);
  });
}

/** Acknowledges entries by the serials with which they were added. */
function xack(key: string, name: string, serials: readonly number[]): Operation {
  const ids = serials.map((serial) => `${serial + 1}-1`);
  return operation(['XACK', key, name, ...ids], (state) => {
    const group = contentAt(state, key, StreamContent)?.groups.get(name);
    return integer(ids.filter((id) => group?.pending.delete(id)).length);
  });
}

function xlen(key: string): Operation {
  return operation(['XLEN', key], (state) =>
    integer(contentAt(state, key, StreamContent)?.entries.size ?? 0),
  );
}

function serialOf(id: string): number {
  return Number(id.split('-')[0]);
}

const groups = ['readers', 'writers'];
const consumers = ['ann', 'bob', 'eve'];
const lengths = { stream: 40, river: 1500 };

export const streamRecipes: readonly Recipe[] = [
  { weight: 10, make: (own, dice) => xadd(key(own, dice), own.serial(), own.text()) },
  { weight: 2, make: (own, dice) => xdel(key(own, dice), serials(own, dice)) },
  { weight: 1, make: (own, dice) => xtrim(own.key(dice, 'stream'), lengths.stream) },
  { weight: 0.3, make: (own, dice) => xtrim(own.key(dice, 'river'), lengths.river) },
  { weight: 1, make: (own, dice) => xgroupCreate(key(own, dice), dice.pick(groups)) },
  {
    weight: 4,
    make: (own, dice) =>
      xreadgroup(
        key(own, dice),
        dice.pick(groups),
        dice.pick(consumers),
        dice.chance(0.1) ? 100 : 5,
      ),
  },
  { weight: 4, make: (own, dice) => xack(key(own, dice), dice.pick(groups), serials(own, dice)) },
  { weight: 1, make: (own, dice) => xlen(key(own, dice)) },
];

/** Half of all entries go to the single long stream. */
function key(own: OperationSource, dice: SeededRandom): string {
  const kind: KeyKind = dice.chance(0.5) ? 'river' : 'stream';
  return own.key(dice, kind);
}

function serials(own: OperationSource, dice: SeededRandom): number[] {
  const drawn = Array.from({ length: dice.integer(1, 30) }, () => own.recentSerial(dice));
  return [...new Set(drawn)];
}
