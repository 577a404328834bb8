import { CommandTable, dataCommands, logFeatures } from '@kiwi/commands';
import { describe, expect, it } from '@jest/globals';
import { Keyspace, revision } from '@kiwi/keyspace';
import { ReplyEncoder } from '@kiwi/resp-protocol';
import { loadLua } from '@kiwi/scripting/node';
import type { Executor } from '../executor.ts';
import { KiwiStateMachine } from '../kiwi-state-machine.ts';
import { ScriptEngine } from './script-engine.ts';

const table = new CommandTable(dataCommands);
const scripts = new ScriptEngine({ lua: loadLua, commands: () => table });
const all = new CommandTable([...dataCommands, ...scripts.commands]);
const keyspace = new Keyspace();
const { executor, features } = new KiwiStateMachine({ keyspace, commands: all, scripts });
features.enable(logFeatures);

function run(...args: string[]): string {
  const reply = new ReplyEncoder();
  const command = all.resolve(args) as Parameters<Executor['runFor']>[0];
  executor.runFor(command, args, 0, reply, true);
  return String(reply.take());
}

/** Units of a script that calls one command. */
function unitsOf(call: string): number {
  const before = scripts.work.logged;
  run('EVAL', `redis.call(${call})`, '0');
  return scripts.work.logged - before;
}

describe('the work of a command in a script', () => {
  const members = Array.from({ length: 1000 }, (_, i) => `member:${i}`);
  run('SADD', 'large', ...members);
  run('SADD', 'small', 'member:1');
  run('SETRANGE', 'bits', '1000000', 'x');

  it('grows with the values that it reads, though its reply is short', () => {
    expect(unitsOf(`'sunionstore', 'new', 'large', 'small'`)).toBeGreaterThan(20_000);
    expect(unitsOf(`'sunioncard', 2, 'large', 'small', 'approx'`)).toBeGreaterThan(20_000);
    expect(unitsOf(`'sdiffcard', 2, 'large', 'small'`)).toBeGreaterThan(20_000);
    expect(unitsOf(`'sintercard', 2, 'large', 'small'`)).toBeLessThan(1000);
    expect(unitsOf(`'sort', 'large', 'by', 'nosort', 'limit', 0, 1`)).toBeGreaterThan(20_000);
  });

  it('includes the values that a JSON path visits', () => {
    run('JSON.SET', 'document', '$', JSON.stringify(members));
    expect(unitsOf(`'json.get', 'document', '$[5]'`)).toBeLessThan(1000);
    expect(unitsOf(`'json.del', 'document', '$..none'`)).toBeGreaterThan(20_000);
  });

  it('does not grow with values of which it touches only a part', () => {
    expect(unitsOf(`'sismember', 'large', 'member:5'`)).toBeLessThan(1000);
    expect(unitsOf(`'setbit', 'bits', 7000000, 1`)).toBeLessThan(1000);
    expect(unitsOf(`'setrange', 'bits', 0, '99999999999'`)).toBeLessThan(1000);
    expect(unitsOf(`'bitfield', 'bits', 'set', 'u32', '#5', 4000000000`)).toBeLessThan(1000);
    expect(unitsOf(`'setbit', 'new bits', 7000000, 1`)).toBeGreaterThan(20_000);
  });

  it.each(['hscan', 'sscan', 'zscan'])('of %s includes the part that a page looks at', (scan) => {
    run('HSET', 'hscan', ...members.flatMap((member) => [member, '1']));
    run('SADD', 'sscan', ...members);
    run('ZADD', 'zscan', ...members.flatMap((member) => ['1', member]));
    const call = `'${scan}', '${scan}', 0, 'match', 'none', 'count', 1`;
    keyspace.revision = revision.first;
    const first = unitsOf(call);
    keyspace.revision = revision.second;
    expect(first).toBeLessThan(1000);
    expect(unitsOf(call)).toBeGreaterThan(10_000);
  });

  it('of trimming includes the groups of a stream only if a policy concerns them', () => {
    keyspace.revision = revision.second;
    for (const name of members) run('XGROUP', 'CREATE', 'events', name, '$', 'MKSTREAM');
    const trim = `'xtrim', 'events', 'maxlen', 5`;
    expect(unitsOf(trim)).toBeLessThan(1000);
    expect(unitsOf(`${trim}, 'keepref'`)).toBeLessThan(1000);
    expect(unitsOf(`${trim}, 'Acked'`)).toBeGreaterThan(10_000);
    expect(unitsOf(`'xadd', 'events', 'DELREF', 'maxlen', 5, '*', 'a', 1`)).toBeGreaterThan(10_000);
  });

  it('is refused before it begins when the script may not do it', () => {
    const source = `redis.call('setrange', 'huge', 500000000, 'x')`;
    keyspace.revision = revision.first;
    expect(run('EVAL', source, '0')).toContain('used up its budget of work');
    keyspace.revision = revision.second;
    expect(run('EXISTS', 'huge')).toBe(':0\r\n');
  });
});
