import { describe, expect, it } from '@jest/globals';
import { definitionsText } from '@kiwi/commands';
import { logFeatures } from '@kiwi/commands';
import { Keyspace, revision } from '@kiwi/keyspace';
import { loadLua } from '@kiwi/scripting/node';
import { digestStep, startOf } from '../digest/digest-step.ts';
import { followedFrame, linkFrame, resyncFrame } from '../frames/following-frames.ts';
import {
  aliasFrame,
  catalogCopyFrame,
  centreFrame,
  createIndexFrame,
  dropIndexFrame,
  emptyIndexFrame,
} from '../frames/index-frames.ts';
import { ShardMember } from '../testing/shard-member.ts';
import { stateMachineOf } from '../testing/state-machine-of.ts';
import { catalogLimits } from './stored-catalog.ts';

const args = ['SCHEMA', 'a', 'TAG'];
const create = (name: string) => createIndexFrame.of({ name, args });
const namesIn = ({ machine }: ShardMember) => machine.catalog.current.indexes.map((i) => i.name);

describe('the catalog of indexes', () => {
  it('leaves no trace until its first index, which enables the log feature', () => {
    const machine = stateMachineOf(new Keyspace());
    expect(machine.catalog.drop('i', 0)).toBe('noIndex');
    expect(machine.save()).toMatchObject({ catalog: null, features: [] });
    machine.catalog.create('i', args);
    machine.catalog.drop('i', 0);
    expect(machine.save()).toMatchObject({ catalog: { version: 2 }, features: ['indexes'] });
  });

  it('alters only the definition that was validated, and keeps the first centre in an old log', () => {
    const { catalog, keyspace } = stateMachineOf(new Keyspace());
    keyspace.revision = revision.sixth;
    expect([catalog.create('i', args), catalog.create('i', args)]).toEqual(['done', 'exists']);
    catalog.setCentre('i', 1, 'v', 'first');
    catalog.setCentre('i', 1, 'v', 'second');
    expect([catalog.alter('i', 1, ['x']), catalog.alter('i', 1, ['y'])]).toEqual([
      'done',
      'changed',
    ]);
    expect(catalog.drop('i', 1)).toBe('changed');
    expect(catalog.find('i')).toEqual({
      name: 'i',
      serial: 3,
      args: ['x'],
      centres: [['v', 'first']],
    });
  });

  it('replaces a centre, and keeps the list of centres short', () => {
    const { catalog, features } = stateMachineOf(new Keyspace());
    features.enable(logFeatures);
    catalog.create('i', args);
    const set = (field: string, centre: string) => catalog.setCentre('i', 1, field, centre);
    const centres = () => catalog.find('i')?.centres.join(' ');
    for (const [field = '', centre = ''] of ['va', 'wb', 'vc', 'vc']) set(field, centre);
    expect(centres()).toBe('v, w,b v,c');
    for (let count = 4; count <= catalogLimits.centres; count++) set('v', String(count));
    expect(catalog.find('i')?.serial).toBe(1);
    set('v', 'last');
    expect(centres()).toBe('w,b v,last');
    expect(catalog.find('i')?.serial).toBe(catalog.version);
  });

  it('has one space of names for indexes and aliases', () => {
    const { catalog } = stateMachineOf(new Keyspace());
    for (const name of ['i', 'j']) catalog.create(name, args);
    expect([
      catalog.setAlias('a', 'i', false),
      catalog.setAlias('a', 'j', false),
      catalog.setAlias('b', 'a', false),
      catalog.setAlias('j', 'i', true),
      catalog.create('a', args),
      catalog.deleteAlias('i'),
      catalog.setAlias('a', 'j', true),
    ]).toEqual(['done', 'aliasExists', 'noIndex', 'aliasIsIndex', 'exists', 'noAlias', 'done']);
    catalog.drop('a', 0);
    expect(catalog.current).toMatchObject({ indexes: [{ name: 'i' }], aliases: [] });
  });

  it('refuses to grow beyond its limits', () => {
    const { catalog } = stateMachineOf(new Keyspace());
    expect(catalog.create('n'.repeat(catalogLimits.nameBytes + 1), args)).toBe('longName');
    expect(catalog.create('i', ['\0'.repeat(catalogLimits.bytes / 4)])).toBe('full');
    const indexes = Array.from({ length: catalogLimits.indexes }, (_, i) => `${i}`);
    catalog.replaceWith({
      version: 1,
      indexes: indexes.map((name) => ({ name, serial: 1, args, centres: [] })),
      aliases: indexes.map((name) => [`a${name}`, name]),
    });
    expect(catalog.create('i', args)).toBe('manyIndexes');
    expect(catalog.setAlias('b', '1', true)).toBe('manyAliases');
    expect(catalog.setAlias('a0', '1', true)).toBe('done');
  });

  it.each([
    ['FLUSHDB', []],
    ['FLUSHALL', []],
    ['SWAPDB 0 1', ['i']],
  ])('after %s has %j, and tells its listeners', (line, names) => {
    const member = new ShardMember(loadLua);
    const heard: number[] = [];
    member.machine.catalog.onChanged(() => heard.push(member.machine.catalog.version));
    member.log(create('i'));
    member.keyspace.databases[1]?.clear();
    member.log(line, line);
    expect(namesIn(member)).toEqual(names);
    expect(heard).toEqual(names.length === 0 ? [1, 2] : [1]);
  });

  it('changes only by newer copies in another shard', () => {
    const first = new ShardMember(loadLua, { index: 0, count: 2 });
    const other = new ShardMember(loadLua, { index: 1, count: 2 });
    const copy = () => catalogCopyFrame.of({ catalog: first.machine.catalog.current });
    first.log(create('i'));
    const late = copy();
    first.log(create('\xff\0'), aliasFrame.of({ alias: 'a', name: 'i', mayExist: false }));
    other.log(copy(), late, 'FLUSHALL', create('k'), dropIndexFrame.of({ name: 'i', serial: 0 }));
    expect(other.machine.catalog.current).toEqual(first.machine.catalog.current);
  });

  it('belongs to the Redis that the cluster follows, except for the centres', () => {
    const member = new ShardMember(loadLua);
    const link = 'link';
    member.log(create('own'));
    member.machine.followed.begin('redis', 6379);
    member.log(linkFrame.of({ link, fault: '' }), resyncFrame.of({ link, replicationId: 'r' }));
    const piece = followedFrame.of({ count: 1, from: 0, to: 1, database: 0, link });
    const theirs = definitionsText({ indexes: [{ name: 'theirs', args }], aliases: [] });
    member.log(piece, `DEFINEINDEXES ${theirs}`, create('refused'));
    member.log(centreFrame.of({ name: 'theirs', serial: 3, field: 'v', centre: 'c' }));
    member.machine.catalog.define(member.machine.catalog.current);
    expect(member.machine.catalog.current.indexes).toMatchObject([
      { name: 'theirs', centres: [['v', 'c']] },
    ]);
  });

  it('stays as it is when a drop with DD begins', () => {
    const member = new ShardMember(loadLua);
    member.log(create('i'), emptyIndexFrame.of({ name: 'i', serial: 1 }));
    expect([namesIn(member), member.machine.catalog.version]).toEqual([['i'], 1]);
  });

  it('reaches replicas as a PING, which every Redis accepts', () => {
    const member = new ShardMember(loadLua);
    member.machine.prolongEffects('stream', Number.MAX_SAFE_INTEGER);
    let stream = '';
    member.machine.effects.onBytes((bytes) => (stream += bytes.toString('latin1')));
    member.log(create('i'), create('i'));
    expect(stream.split('\r\n').filter((line) => /^[^*$]/.test(line))).toEqual([
      ...['SELECT', '0', 'PING'],
      'kiwi-indexes:{"indexes":[{"name":"i","args":["SCHEMA","a","TAG"]}],"aliases":[]}',
    ]);
  });

  it('is part of the digest', () => {
    const machine = stateMachineOf(new Keyspace());
    const digest = () => JSON.stringify(digestStep(machine, startOf(0)).digests);
    const digests = [digest()];
    machine.catalog.create('i', args);
    digests.push(digest());
    const { current } = machine.catalog;
    machine.catalog.replaceWith({ ...current, aliases: [['a', 'i']] });
    digests.push(digest());
    machine.catalog.replaceWith({
      ...current,
      indexes: [{ name: 'i', serial: 1, args: [], centres: [] }],
    });
    expect(new Set([...digests, digest()]).size).toBe(4);
  });
});
