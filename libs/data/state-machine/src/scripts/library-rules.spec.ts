import { describe, expect, it } from '@jest/globals';
import { revision } from '@kiwi/keyspace';
import { ScriptVm } from '@kiwi/scripting';
import { loadLua } from '@kiwi/scripting/node';
import { FunctionStore } from './function-store.ts';
import { LibraryChanges } from './library-changes.ts';

const vm = new ScriptVm({ module: loadLua(), redisVersion: '7.2.4' });
const newStore = (): FunctionStore =>
  new FunctionStore(() => vm, new LibraryChanges(false, () => false));
const first = { command: 'load', rules: revision.first } as const;
const second = { command: 'load', rules: revision.second } as const;

const libraryOf = (header: string, name: string, code = ''): string =>
  `#!${header}\n${code} redis.register_function('${name}', function() return 1 end)`;

function nameAfterRestart(source: string): string | undefined {
  const store = newStore();
  store.replaceWith([source], revision.second);
  return store.libraries[0]?.name;
}

describe('from the second revision on', () => {
  it('the case of a function name does not matter', () => {
    const store = newStore();
    store.add(libraryOf('lua name=a', 'test'), false, first);
    expect(store.find('TEST', revision.first)).toBeUndefined();
    expect(store.find('TEST', revision.second)?.name).toBe('test');
    const other = libraryOf('lua name=b', 'Test');
    expect(() => store.add(other, false, second)).toThrow('Function Test already exists');
    store.add(other, false, first);
    expect(store.find('Test', revision.second)?.name).toBe('Test');
  });

  it("a library may use Valkey's name for redis, also when a checkpoint has it", () => {
    const source = libraryOf('lua name=v', 'f').replace('redis.', 'server.');
    expect(() => newStore().add(source, false, first)).toThrow("global variable 'server'");
    expect(newStore().add(source, false, second)).toBe('v');
    expect(nameAfterRestart(source)).toBe('v');
    const timed = libraryOf('lua name=t', 'f', 'local t = os.clock()');
    expect(() => newStore().add(timed, false, second)).toThrow("global variable 'os'");
  });

  it('the header is split like a command', () => {
    const quoted = libraryOf('lua name="q"', 'f');
    expect(() => newStore().add(quoted, false, first)).toThrow('Library names can only');
    expect(newStore().add(quoted, false, second)).toBe('q');
    const spaced = libraryOf(' lua name=s', 'f');
    expect(newStore().add(spaced, false, first)).toBe('s');
    expect(() => newStore().add(spaced, false, second)).toThrow('Invalid metadata value');
    expect([quoted, spaced].map((source) => nameAfterRestart(source))).toEqual(['q', 's']);
  });

  it.each([
    ['tonumber', `tonumber('1')`],
    ['setresp', 'redis.setresp(3)'],
  ])('a new library does not see %s while it loads, and a stored one does', (name, code) => {
    const source = libraryOf('lua name=a', 'f', code);
    expect(() => newStore().add(source, false, second)).toThrow(`global variable '${name}'`);
    for (const request of [first, { ...second, command: 'restore' } as const]) {
      expect(newStore().add(source, false, request)).toBe('a');
    }
    expect(nameAfterRestart(source)).toBe('a');
  });
});

describe('at the switch to the ninth revision', () => {
  const eighth = { command: 'load', rules: revision.eighth } as const;
  const number = `('%g'):format(1.23456e20)`;

  it('a library computes its numbers again, as it would after a restart', () => {
    const store = newStore();
    const source = `#!lua name=a
      redis.register_function{function_name='f', callback=function() end, description=${number}}`;
    store.add(source, false, eighth);
    expect(store.find('f', revision.eighth)?.info.description).toBe('1.23456e+2');
    store.rulesChanged(revision.eighth, revision.ninth);
    expect(store.find('f', revision.ninth)?.info.description).toBe('1.23456e+20');
  });

  it('a library that would then fail stays as it is', () => {
    const store = newStore();
    const code = `if ${number} ~= '1.23456e+2' then missing() end`;
    store.add(libraryOf('lua name=a', 'f', code), false, eighth);
    store.rulesChanged(revision.eighth, revision.ninth);
    expect(store.find('f', revision.ninth)?.name).toBe('f');
  });
});
