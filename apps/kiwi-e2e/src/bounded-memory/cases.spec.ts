import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { ask, KiwiCluster } from '@kiwi/test-cluster';
import { callsOf, isRefused, namesOf } from './calls.ts';
import { casesOf } from './memory-test.ts';
import { fill, send, smallNodeFlags } from './small-node.ts';
import { shapes, valueTypes } from './values.ts';

describe('the cases of the memory test', () => {
  let cluster: KiwiCluster;
  beforeAll(async () => void (cluster = await KiwiCluster.start(1, smallNodeFlags)));
  afterAll(() => cluster.destroy());

  it('have every command', async () => {
    const names = (await ask(cluster.node(0), 'COMMAND', 'LIST')) as string[];
    const lines = valueTypes.flatMap((type) => Object.values(casesOf(type)).flat() as string[]);
    const tried = new Set(lines.flatMap(namesOf));
    expect(names.filter((name) => !tried.has(name))).toEqual([]);
  });

  it.each(valueTypes)('are valid calls for a small %s', async (type) => {
    const node = cluster.node(0);
    const { keeping, consuming } = casesOf(type);
    const surprises: string[] = [];
    for (const line of [...keeping, ...consuming]) {
      if (line === keeping[0] || consuming.includes(line)) {
        await ask(node, 'FLUSHALL');
        await fill(node, 0, type, shapes.small);
      }
      const reply = await send(node, 0, callsOf(line, shapes.small).slice(0, 1));
      if (reply.startsWith('-') !== isRefused(line))
        surprises.push(`${line}: ${reply.split('\r')[0]}`);
    }
    expect(surprises).toEqual([]);
  });
});
