import { registerModel } from '../../checks/models.ts';
import { replyOf } from '../../clients/call.ts';
import type { Command } from '../../clients/call.ts';
import { dataWorkload, perform, someSteps } from './data-workload.ts';
import type { Step } from './data-workload.ts';
import { growingLists } from './lists.ts';
import { Preparation } from './preparation.ts';

const arrayCreationOf = (key: string): Command => ['JSON.SET', key, '$', '{"items":[]}', 'NX'];

/** An array in a JSON document is a list that only grows. Each append happens exactly once. */
export const jsonArrays = dataWorkload({
  ...growingLists,
  name: 'json-arrays',
  usesPerKey: 60,

  turn({ random, keys, unique }) {
    const preparation = new Preparation((key) => [arrayCreationOf(key)]);
    const step = (): Step => {
      const history = keys.pick();
      const { key } = history;
      if (random.chance(0.3)) {
        return { history, command: ['JSON.ARRLEN', key, '.items'], meaning: ['LLEN', key] };
      }
      const elements = Array.from({ length: random.pick([1, 1, 2, 12]) }, unique);
      const command = ['JSON.ARRAPPEND', key, '.items', ...elements.map((one) => `"${one}"`)];
      return { history, command, meaning: ['RPUSH', key, ...elements] };
    };
    return async (client) => {
      const steps = someSteps(random, step);
      const documents = steps.map(({ history }) => history.key);
      if (await preparation.ensure(client, documents)) await perform(client, steps);
    };
  },

  async probe(client, key) {
    await client.demand(arrayCreationOf(key));
    await client.demand(['JSON.ARRAPPEND', key, '.items', '1']);
    await client.demand(['JSON.ARRLEN', key, '.items']);
  },

  async readAll(client, key) {
    await client.insist(arrayCreationOf(key));
    const call = await client.insist(['JSON.GET', key, '.items']);
    const value = JSON.parse(replyOf(call) as string) as string[];
    return { ...call, command: ['LRANGE', key, '0', '-1'], outcome: { kind: 'reply', value } };
  },
});

/** The further members spread a document over several parts of a checkpoint. */
const firstDocument = JSON.stringify({
  fields: Object.fromEntries(Array.from({ length: 300 }, (_, i) => [i, '.'.repeat(40)])),
});

const creationOf = (document: string): Command => ['JSON.SET', document, '$', firstDocument, 'NX'];
/** Fields share a few documents, so a write that disturbs a neighbour shows. */
const documentOf = (field: string): string => `json-fields:${Number(field.split(':').at(-1)) % 3}`;
const pathOf = (field: string): string => `$.fields['${field}']`;
const readOf = (field: string): Command => ['JSON.GET', documentOf(field), pathOf(field)];

/** An array goes by JSON.MSET, whose second path must see the member that the first has added. */
function writeOf(field: string, text: string): Command {
  const place = [documentOf(field), pathOf(field)];
  if (!text.startsWith('[')) return ['JSON.SET', ...place, text];
  return ['JSON.MSET', ...place, '"unfinished"', ...place, text];
}

/** Each field of a JSON document is a register. Its state is the text of its list of matches. */
export const jsonFields = dataWorkload({
  name: 'json-fields',
  model: { ...registerModel, initial: '[]' },
  usesPerKey: 40,

  turn({ random, keys, unique }) {
    const preparation = new Preparation((document) => [creationOf(document)]);
    const step = (): Step => {
      const history = keys.pick();
      const field = history.key;
      if (random.chance(0.5)) return { history, command: readOf(field), meaning: ['GET', field] };
      const value = random.chance(0.7) ? unique() : [unique(), { nested: true }];
      const text = JSON.stringify(value);
      const command = random.chance(0.7)
        ? writeOf(field, text)
        : ['JSON.MERGE', documentOf(field), '$.fields', JSON.stringify({ [field]: value })];
      return { history, command, meaning: ['SET', field, `[${text}]`] };
    };
    return async (client) => {
      const steps = someSteps(random, step);
      const documents = steps.map(({ history }) => documentOf(history.key));
      if (await preparation.ensure(client, documents)) await perform(client, steps);
    };
  },

  async probe(client, key) {
    await client.demand(['JSON.SET', key, '$', '{"a":1}']);
    await client.demand(['JSON.MERGE', key, '$', '{"a":2}']);
    await client.demand(['JSON.GET', key, '$.a']);
  },

  async readAll(client, field) {
    await client.insist(creationOf(documentOf(field)));
    return { ...(await client.insist(readOf(field))), command: ['GET', field] };
  },
});
