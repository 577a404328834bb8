import { expect, it } from '@jest/globals';
import { ScriptVm, sha1 } from '@kiwi/scripting';
import { loadLua } from '@kiwi/scripting/node';
import { CompiledScripts } from './compiled-scripts.ts';

it('a flood of new scripts evicts an idle script and keeps a busy one', () => {
  const vm = new ScriptVm({ module: loadLua(), redisVersion: '7.2.4' });
  const scripts = new CompiledScripts(() => vm);
  const use = (source: string) => scripts.get(scripts.shaOf(source), source, 5);
  const busy = use('return "busy"');
  const idle = use('return "idle"');
  for (let i = 0; i < 1500; i++) {
    use(`return ${i}`);
    expect(use(busy.source) === busy).toBe(true);
  }
  expect(use(idle.source) === idle).toBe(false);
  expect(scripts.shaOf(busy.source)).toBe(sha1(busy.source));
});

it('compiles a script again when the revision changes', () => {
  const vm = new ScriptVm({ module: loadLua(), redisVersion: '7.2.4' });
  const scripts = new CompiledScripts(() => vm);
  const source = `return 1 ${' '.repeat(10_000)}`;
  const sizeIn = (revision: 4 | 5) => scripts.get(sha1(source), source, revision).image.heap.length;
  const before = sizeIn(4);
  expect(sizeIn(5)).toBeLessThan(before);
  expect(sizeIn(4)).toBe(before);
});
