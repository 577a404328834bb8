import { expect, it } from '@jest/globals';
import { revision } from '@kiwi/keyspace';
import { dataCommands } from '../../data-commands.ts';
import { RecordedEvents } from '../../testing/recorded-events.ts';
import { CommandRunner } from '../../testing/run.ts';

it('the fields of a hash that one entry expires together cause one event', () => {
  const commands = new CommandRunner(dataCommands);
  commands.run(...'HSETEX g PX 5 FIELDS 3 a 1 b 1 c 1'.split(' '));
  commands.run(...'HSETEX h PX 5 FIELDS 2 a 1 b 1'.split(' '));
  commands.run('HSET', 'h', 'stays', '1');
  const events = new RecordedEvents(true);
  commands.keyspace.listenToKeyEvents(events);
  commands.advance(5);
  commands.keyspace.expireDue(2);
  expect(events.take()).toEqual(['h hexpired@0 g (a,b)']);
  commands.keyspace.expireDue(10);
  expect(events.take()).toEqual(['h hexpired@0 g (c)', 'g del@0 g', 'h hexpired@0 h (a,b)']);
});

it.each([
  ['HINCRBY h a 2', 'hexpired hincrby', 'hincrby'],
  ['HINCRBYFLOAT h a 2', 'hexpired hincrbyfloat', 'hincrbyfloat'],
  ['HSETNX h a 2', 'hexpired hset', 'hset'],
  ['HSET h a 2 a 3', 'hexpired hset', 'hset'],
  ['HSETEX h FNX FIELDS 1 a 2', 'hexpired hset', 'hset'],
  ['HSETEX h FXX FIELDS 1 a 2', 'hexpired', ''],
  ['HGETEX h EX 100 FIELDS 2 a b', 'hexpired hexpire', 'hexpire'],
  ['HGETDEL h FIELDS 2 a b', 'hexpired hdel del', 'hdel'],
  ['HINCRBY alone a 2', 'hexpired del new hincrby', 'hincrby'],
  ['HGETDEL alone FIELDS 1 a', 'hexpired del', ''],
])('%s announces and counts a due field from the fifth revision on', (line, now, formerly) => {
  const seen = [revision.fifth, revision.fourth].map((rules) => {
    const commands = new CommandRunner(dataCommands);
    const { keyspace } = commands;
    keyspace.revision = rules;
    for (const key of ['h', 'alone']) commands.run(...`HSETEX ${key} PX 5 FIELDS 1 a 1`.split(' '));
    commands.run('HSET', 'h', 'b', '1');
    const events = new RecordedEvents(true);
    keyspace.listenToKeyEvents(events);
    commands.advance(5);
    commands.run(...line.split(' '));
    const names = events.take().map((event) => event.split(/[ @]/)[1]);
    return [names.join(' '), keyspace.databases[0]?.expiryCounts.fields];
  });
  expect(seen).toEqual([
    [now, 1],
    [formerly, 0],
  ]);
});

it.each(['INCR k', 'SET k 2', 'DEL k', 'HSET k a 1'])('%s counts a due key once', (line) => {
  const commands = new CommandRunner(dataCommands);
  commands.run('SET', 'k', '1', 'PX', '5');
  commands.advance(5);
  commands.run(...line.split(' '));
  commands.keyspace.expireDue(10);
  expect(commands.keyspace.databases[0]?.expiryCounts).toMatchObject({
    keys: 1,
    keysInBackground: 0,
  });
});
