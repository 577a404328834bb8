import { describe, expect, it } from '@jest/globals';
import { dataCommands, logFeatures } from '@kiwi/commands';
import type { DataCommand } from '@kiwi/commands';
import { revision } from '@kiwi/keyspace';
import { loadLua } from '@kiwi/scripting/node';
import { encodeFeaturesEntry } from './entry/control-entries.ts';
import { refusalInShard } from './shards/call-slot.ts';
import { batchOf, entryOf, FaultyMember, framesOf } from './testing/faulty-member.ts';

/** A member before the switch, whose library has turned a NaN with a sign into text. */
function memberWithLibrary(check: string): FaultyMember {
  const member = new FaultyMember(loadLua);
  member.machine.features.replaceWith(logFeatures.slice(0, logFeatures.indexOf('fifthRevision')));
  const source = `#!lua name=l
    local text = -('nan' + 0) .. '' ${check}
    redis.register_function('f', function() redis.call('SET', 'k', text) end)`;
  member.machine.apply([batchOf(1, framesOf(['FUNCTION', 'LOAD', source]))]);
  return member;
}

/** The text of the library on a member, and on another that starts from its checkpoint. */
function textsOf(member: FaultyMember, index: number, sequence: number): unknown[] {
  const restarted = new FaultyMember(loadLua);
  restarted.machine.load(member.machine.appliedIndex, member.machine.save());
  return [member, restarted].map(({ machine, keyspace }) => {
    machine.apply([batchOf(index, framesOf(['FCALL', 'f', '0']), sequence)]);
    return keyspace.databases[0]?.lookup('k');
  });
}

describe('at the switch to the fifth revision, a library', () => {
  it.each([
    ['is loaded again', '', 'nan'],
    ['stays as it is if it would fail', `if text ~= '-nan' then fail() end`, '-nan'],
  ])('%s', (_, check, text) => {
    const member = memberWithLibrary(check);
    expect(textsOf(member, 2, 2)).toEqual(['-nan', '-nan']);
    member.machine.apply([entryOf(3, encodeFeaturesEntry(['fifthRevision'], 5))]);
    expect(textsOf(member, 4, 3)).toEqual([text, text]);
  });
});

it.each([
  [revision.fourth, /the same {hash tag}$/],
  [revision.fifth, /the same {hash tag}, or use a pinned database/],
  [revision.eighth, /pinned database \(cluster.pinned_databases\)$/],
  [revision.ninth, /pinned database \(kiwi pin\)$/],
])("in revision %i, a script's error about another shard's key matches %s", (rules, advice) => {
  const get = dataCommands.find(({ name }) => name === 'get') as DataCommand;
  const slots = { hasAllKeys: false, pinned: [], isOpen: () => false };
  expect(refusalInShard(slots, 0, get, ['GET', 'a'], rules)).toMatch(advice);
});
