import { describe, expect, it } from '@jest/globals';
import { CommandTable, dataCommands } from '@kiwi/commands';
import { Keyspace } from '@kiwi/keyspace';
import { loadLua } from '@kiwi/scripting/node';
import { KiwiStateMachine } from './kiwi-state-machine.ts';
import { ScriptEngine } from './scripts/script-engine.ts';
import { scriptKinds } from './scripts/script-store.ts';
import { emptyState } from './stored-state.ts';
import type { StoredState } from './stored-state.ts';

const run = { node: 1, incarnation: 2 };

/** No part is empty. */
const state: StoredState = {
  features: ['secondRevision', 'pinnedDatabases', 'indexes', 'ninthRevision'],
  microsecond: 7,
  lineage: [{ term: 2, id: 77, firstIndex: 3, lastIndex: 9 }],
  skipped: ['7-0-00c0ffee'],
  users: [{ name: 'ann', rules: ['on'], selectors: [] }],
  uploads: [{ ...run, upload: 3, bytes: Buffer.from('abcd'), receivedBytes: 2 }],
  scripts: [{ source: 'return 1', kind: scriptKinds[0] }],
  waiters: [{ ...run, id: 4, db: 0, keys: ['jobs'], args: ['BLPOP', 'jobs', '0'] }],
  origins: [{ ...run, sequence: 5 }],
  subscribers: [
    ['channel', 'news', 2],
    ['pattern', 'n*', 1],
  ],
  parameters: [{ name: 'timeout', value: '5' }],
  watches: [{ ...run, watcher: 6, broken: false, keys: [[0, 'key', false]] }],
  clusterId: 'cluster',
  pinnedDatabases: [3],
  pinChange: { serial: 2, wanted: [3, 4] },
  groups: { generation: 3, original: 1, later: [{ generation: 3, founders: [1, 2] }] },
  slots: {
    epoch: 9,
    slots: [{ first: 0, last: 99 }],
    count: 2,
    floor: 3,
    heldUntilMs: 4,
    changes: [{ first: 5, last: 6, epoch: 9 }],
    follows: [[1, 8]],
    returned: [[1, 7]],
    outgoing: { first: 5, last: 6, to: 1, number: 9, basis: 8, clockMs: 0, phase: 'frozen' },
    incoming: null,
    strays: [{ db: 0, args: ['LPUSH', 'a', 'b'], address: null }],
  },
  following: {
    host: 'redis',
    port: 6379,
    link: 'link',
    isLinked: true,
    fault: '',
    data: 'complete',
    replicationId: 'stream',
    offset: 7,
    database: 0,
    heardMs: 8,
  },
  effects: { id: 'effects', offset: 9, endsMs: 10 },
  resharding: { serial: 3, takesSlots: true, plan: null },
  receipts: { senders: [['sender', [1, 2, 3]]], dropped: [0, 0, 0] },
  room: {
    sharedBytes: 900,
    commandBytes: 800,
    totalBytes: 70,
    unnamedBytes: 6,
    keys: [{ db: 1, key: 'result', formerBytes: 5, bytes: 40, totalBytes: 70 }],
  },
  taken: {
    serial: 11,
    pops: [{ ...run, forwarder: 0, serial: 11, db: 0, name: 'pop', putBack: ['LPUSH', 'a', 'b'] }],
  },
  catalog: {
    version: 3,
    indexes: [{ name: 'users', serial: 1, args: ['SCHEMA', 'a', 'TAG'], centres: [['v', 'c']] }],
    aliases: [['people', 'users']],
  },
  revocations: { version: 9, floor: 2, users: [{ name: 'bob', rights: 9, login: 0, deletion: 9 }] },
  libraryChanges: { version: 4, floor: 2, serials: [['lib', 3]] },
  feedCatalog: { version: 3, serials: [['orders', 2]] },
  feeds: {
    clock: [12, 13],
    feeds: [
      {
        definition: {
          name: 'orders',
          db: 0,
          prefix: 'order:',
          events: ['set'],
          valueBytesMax: 14,
          bytesMax: 15,
          ageMaxSeconds: 16,
          ttlSeconds: 17,
        },
        part: null,
        segments: [[11, 12, 1, 10]],
        renewedMs: 18,
      },
    ],
  },
};

function newMachine(): KiwiStateMachine {
  const commands = new CommandTable(dataCommands);
  return new KiwiStateMachine({
    keyspace: new Keyspace(),
    commands,
    scripts: new ScriptEngine({ lua: loadLua, commands: () => commands }),
  });
}

describe('the replicated state beside the keys', () => {
  it('is saved as it was loaded', () => {
    const machine = newMachine();
    machine.load(12, state);
    // A user is saved with all of its rules, and there is always a default user.
    expect(machine.save()).toMatchObject({
      ...state,
      users: [{ name: 'ann' }, { name: 'default' }],
    });
    expect(machine.appliedIndex).toBe(12);
  });

  it('is replaced as a whole', () => {
    const machine = newMachine();
    machine.load(12, state);
    machine.load(13, emptyState);
    expect(machine.save()).toEqual(emptyState);
  });
});
