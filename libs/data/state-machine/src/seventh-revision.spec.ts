import { expect, it } from '@jest/globals';
import { logFeatures } from '@kiwi/commands';
import { loadLua } from '@kiwi/scripting/node';
import { batchOf, FaultyMember, framesOf } from './testing/faulty-member.ts';

it.each([
  ['before', logFeatures.slice(0, logFeatures.indexOf('seventhRevision')), ['sorted', 'measured']],
  ['from', logFeatures, []],
])(
  '%s the seventh revision, scripts keep its rules for keys named like options',
  (_, features, reached) => {
    const member = new FaultyMember(loadLua);
    member.machine.features.replaceWith(features);
    const mark = (name: string, call: string) =>
      `if type(redis.pcall(${call})) == 'number' then redis.call('SET', '${name}', 1) end`;
    const script = [
      mark('sorted', `'SORT', 'list', 'STORE', 'BY', 'STORE', 'secret'`),
      mark('measured', `'JSON.DEBUG', 'MEMORY', 'MEMORY'`),
    ].join('\n');
    const frames = framesOf(
      ['RPUSH', 'list', '2', '1'],
      ['JSON.SET', 'MEMORY', '$', '1'],
      ['ACL', 'SETUSER', 'u', 'on', '+@all', '~list', '~BY', '~sorted', '~measured'],
      ['ACL', 'RUNAS', 'u', 'EVAL', script, '0'],
    );
    member.machine.apply([batchOf(1, frames)]);
    expect(member.existing('sorted', 'measured')).toEqual(reached);
  },
);
