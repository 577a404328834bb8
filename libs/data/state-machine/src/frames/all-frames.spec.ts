import { describe, expect, it } from '@jest/globals';
import { Keyspace } from '@kiwi/keyspace';
import { encodeCommand } from '@kiwi/resp-protocol';
import { batchEntry } from '../testing/random-commands.ts';
import { stateMachineOf } from '../testing/state-machine-of.ts';
import * as all from './all-frames.ts';
import type { FrameKind } from './frame-kind.ts';
import { checkLogFrame } from './frame-table.ts';

function sample<Values, Outcome>(line: string, kind: FrameKind<Values, Outcome>, values: Values) {
  const args = `KIWI.${line}`.split(' ');
  return { line, args, values, frame: kind.of(values).frame, read: kind.read(args) };
}

const id = 7;
const link = 'l';
const replicationId = 'r';
const run = { node: 1, incarnation: 2 };

it.each([
  sample('WATCH 1 a b', all.watchFrame, { watcher: 1, keys: ['a', 'b'] }),
  sample('UNWATCH 1', all.unwatchFrame, { watcher: 1 }),
  sample('EXEC 1 2', all.execFrame, { watcher: 1, count: 2, guard: [] }),
  sample('EXEC - 0', all.execFrame, { watcher: null, count: 0, guard: [] }),
  sample('PUBLISH 1 c m', all.publishFrame, { isSharded: true, channel: 'c', message: 'm' }),
  sample('AFTER p', all.afterFrame, { positions: 'p' }),
  sample('BLOCK 7', all.blockFrame, { id, pop: null }),
  sample('BLOCK 7 n 3 1', all.blockFrame, {
    id,
    pop: { name: 'n', forwarder: 3, isRepeated: true },
  }),
  sample('UNBLOCK 7', all.unblockFrame, { id }),
  sample('TIMEOUT 7', all.timeOutFrame, { id }),
  sample('PRESENT 1 2.5 h', all.presentFrame, { term: 1, untilMs: 2.5, homes: ['h'] }),
  sample('TAKE 7', all.takeFrame, { id }),
  sample('DELIVERED m n', all.deliveredFrame, { names: ['m', 'n'] }),
  sample('PUTBACK n', all.putBackFrame, { name: 'n' }),
  sample('GONE 1 2', all.goneFrame, run),
  sample('REMOVED 1 2', all.removedFrame, run),
  sample('FULL', all.fullFrame, {}),
  sample('EVICT any a', all.evictFrame, { isVolatile: false, keys: ['a'] }),
  sample('PART 1 9 2 3', all.chunkFrame, { upload: 1, totalBytes: 9, offset: 2, bytes: 3 }),
  sample('UPLOADED 1', all.uploadedFrame, { upload: 1 }),
  sample('ABORT 1 2 3', all.abortFrame, { ...run, upload: 3 }),
  sample('CLUSTER c', all.clusterFrame, { id: 'c' }),
  sample('EFFECTS e 5', all.effectsFrame, { id: 'e', durationMs: 5 }),
  sample('PIN founding 0 3', all.pinFrame, { isFounding: true, databases: [0, 3] }),
  sample('PIN always 1', all.pinFrame, { isFounding: false, databases: [1] }),
  sample('PLAN 1 2 3 pause 4 5-6', all.planFrame, {
    serial: 1,
    from: 2,
    to: 3,
    allowsPause: true,
    slots: 4,
    heavy: [{ first: 5, last: 6 }],
  }),
  sample('PHASE 1 moving', all.phaseFrame, { serial: 1, phase: 'moving' }),
  sample('INUSE 1 2 3', all.inUseFrame, { serial: 1, count: 2, after: 3 }),
  sample('PROGRESS 1 2 3 ', all.progressFrame, { serial: 1, keys: 2, bytes: 3, heavy: [] }),
  sample('INTAKE 1 open', all.intakeFrame, { serial: 1, isOpen: true }),
  sample('INDEX i SCHEMA a', all.createIndexFrame, { name: 'i', args: ['SCHEMA', 'a'] }),
  sample('SYNONYMS i 1 g a', all.synonymsFrame, { name: 'i', serial: 1, group: 'g', words: ['a'] }),
  sample('ALTERINDEX i 1 a', all.alterIndexFrame, { name: 'i', serial: 1, args: ['a'] }),
  sample('DROPINDEX i 0', all.dropIndexFrame, { name: 'i', serial: 0 }),
  sample('EMPTYINDEX i 1', all.emptyIndexFrame, { name: 'i', serial: 1 }),
  sample('DROPEMPTIED i 1', all.dropEmptiedFrame, { name: 'i', serial: 1 }),
  sample('ALIAS a i update', all.aliasFrame, { alias: 'a', name: 'i', mayExist: true }),
  sample('UNALIAS a', all.unaliasFrame, { alias: 'a' }),
  sample('CENTRE i 1 v c', all.centreFrame, { name: 'i', serial: 1, field: 'v', centre: 'c' }),
  sample('CATALOG {"version":2,"indexes":[],"aliases":[]}', all.catalogCopyFrame, {
    catalog: { version: 2, indexes: [], aliases: [] },
  }),
  sample('FEEDCOPY {"version":2,"feeds":[]}', all.feedsCopyFrame, {
    copy: { version: 2, feeds: [] },
  }),
  sample('LIBRARIES 2 1 ["a"] b c', all.librariesCopyFrame, {
    version: 2,
    since: 1,
    deleted: ['a'],
    sources: ['b', 'c'],
  }),
  sample('LINK l f', all.linkFrame, { link, fault: 'f' }),
  sample('HALT l f', all.haltFrame, { link, fault: 'f' }),
  sample('RESYNC l r', all.resyncFrame, { link, replicationId }),
  sample('SYNCED l 1 2 r', all.syncedFrame, { link, offset: 1, database: 2, replicationId }),
  sample('FOLLOWED 1 2 3 4 l', all.followedFrame, { count: 1, from: 2, to: 3, database: 4, link }),
])('KIWI.$line keeps its released format', ({ args, values, frame, read }) => {
  expect(frame).toEqual(encodeCommand(args));
  expect(read).toEqual(values);
  expect(() => checkLogFrame(args, args.length)).not.toThrow();
});

it.each(['TAKE', 'TAKE 1 2', 'TAKE -1', 'FULL 1', 'BLOCK', 'PRESENT 1 2', 'PIN always x'])(
  'KIWI.%s is malformed',
  (line) => {
    const args = `KIWI.${line}`.split(' ');
    expect(() => checkLogFrame(args, args.length)).toThrow('malformed frame');
  },
);

it('the node that submits a fault sees the same text as the others', () => {
  const { args, frame } = all.haltFrame.of({ link, fault: 'cut off…' });
  expect(frame.toString('latin1')).toContain(args[2]);
});

describe('an applied frame', () => {
  function applied(...lines: string[]) {
    const machine = stateMachineOf(new Keyspace());
    const frames = lines.map((line) => ({ db: 0, args: line.split(' ') }));
    const data = batchEntry(frames, { ...run, sequence: 1 }, 1000, 1);
    machine.apply([{ index: 1, term: 1, kind: 'command', data }]);
    return { machine, keys: ['a', 'b'].filter((key) => machine.keyspace.databases[0]?.has(key)) };
  }

  it('does not evict a key that has lost its deadline, under a volatile policy', () => {
    const writes = ['SET a 1', 'SET b 1 EX 100'];
    expect(applied(...writes, 'KIWI.EVICT volatile a b missing').keys).toEqual(['a']);
    expect(applied(...writes, 'KIWI.EVICT any a b').keys).toEqual([]);
  });

  it('pins only databases that exist', () => {
    expect(applied('KIWI.PIN founding 3 0').machine.pinned.list).toEqual([0, 3]);
    expect(() => applied('KIWI.PIN always 16')).toThrow('does not exist');
  });

  it('skips just the commands of a transaction whose watched key has changed', () => {
    const conflict = ['KIWI.WATCH 1 w', 'SET w 1', 'KIWI.EXEC 1 1'];
    expect(applied(...conflict, 'SET a 1', 'SET b 1').keys).toEqual(['b']);
  });
});
