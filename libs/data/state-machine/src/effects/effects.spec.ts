import { beforeEach, describe, expect, it } from '@jest/globals';
import { CommandTable, dataCommands } from '@kiwi/commands';
import { Keyspace, revision } from '@kiwi/keyspace';
import { RequestParser, encodeCommand, replayRequestLimits } from '@kiwi/resp-protocol';
import { loadLua } from '@kiwi/scripting/node';
import { BatchBuilder } from '../entry/batch-builder.ts';
import { stampBatch } from '../entry/batch-header.ts';
import { KiwiStateMachine } from '../kiwi-state-machine.ts';
import { ScriptEngine } from '../scripts/script-engine.ts';
import { effectsFrame } from '../frames/all-frames.ts';
import { transactionFrames } from '../testing/transaction-frames.ts';

const start = 1_767_225_600_000;
const table = new CommandTable(dataCommands);
let machine: KiwiStateMachine;
let keyspace: Keyspace;
let bytes: Buffer[];
let index: number;
let nowMs: number;

beforeEach(() => {
  const scripts = new ScriptEngine({ lua: loadLua, commands: () => table });
  keyspace = new Keyspace();
  machine = new KiwiStateMachine({
    keyspace,
    commands: new CommandTable([...dataCommands, ...scripts.commands]),
    scripts,
  });
  bytes = [];
  machine.effects.onBytes((part) => bytes.push(part));
  index = 0;
  nowMs = start;
  apply(effectsFrame.of({ id: 'stream', durationMs: 60_000 }).frame);
});

/** Applies one entry with these frames. Returns its effects. */
function apply(...frames: Buffer[]): string[] {
  bytes = [];
  const batch = new BatchBuilder();
  for (const frame of frames) batch.add(0, frame, 0, frame.length);
  const data = batch.build({ node: 1, incarnation: 1, sequence: ++index }, 0);
  stampBatch(data, nowMs, index);
  machine.apply([{ index, term: 1, kind: 'command', data }]);
  const parser = new RequestParser(replayRequestLimits);
  parser.feed(Buffer.concat(bytes));
  const lines: string[] = [];
  for (let args = parser.next(); args !== null; args = parser.next()) lines.push(args.join(' '));
  return lines;
}

/** Arguments contain no spaces. */
const frameOf = (line: string) => encodeCommand(line.split(' '));
const run = (...lines: string[]) => apply(...lines.map(frameOf));

describe('the effect of a command', () => {
  beforeEach(() => {
    run('SET s v', 'HSET h f 1', 'RPUSH l a b c', 'ZADD z 1 a 2 b', 'XADD x 1-1 f v', 'SADD one a');
    run('XGROUP CREATE x g 0');
  });

  it.each([
    ['SET s w', 'SET s w'],
    ['SET s w NX', null],
    ['SET s w PX 500 GET', `SET s w PXAT ${start + 500}`],
    ['SETEX s 5 w', `SET s w PXAT ${start + 5000}`],
    ['GETEX s EX 5', `PEXPIREAT s ${start + 5000}`],
    ['GETEX s', null],
    ['EXPIRE s 5', `PEXPIREAT s ${start + 5000}`],
    ['EXPIRE s -1', 'DEL s'],
    ['EXPIRE nosuch 5', null],
    ['INCRBYFLOAT n 0.1', 'SET n 0.1 KEEPTTL'],
    ['HINCRBYFLOAT h f 0.5', 'HSET h f 1.5'],
    ['INCR s', null],
    ['LPUSH s a', null],
    ['GET s', null],
    ['SPOP one', 'SREM one a'],
    ['BLPOP nosuch l 0', 'LPOP l'],
    ['BLMPOP 0 1 l RIGHT COUNT 2', 'LMPOP 1 l right COUNT 2'],
    ['BLMOVE l m LEFT RIGHT 0', 'LMOVE l m left right'],
    ['BZPOPMAX z 0', 'ZPOPMAX z'],
    ['XADD x * f v', `XADD x ${start}-0 f v`],
    ['XADD x MAXLEN 1 2-* f v', 'XADD x MAXLEN = 1 2-0 f v'],
    ['XTRIM x MAXLEN ~ 0', 'XTRIM x MAXLEN = 0'],
    ['XTRIM x MAXLEN 5', null],
  ])('%s is %s', (line, effect) => {
    const isBlocking = line.startsWith('B');
    const effects = isBlocking ? apply(frameOf('KIWI.BLOCK 1'), frameOf(line)) : run(line);
    expect(effects).toEqual(effect === null ? [] : ['SELECT 0', effect]);
  });

  it('of reading from a group says what was delivered, and when', () => {
    expect(run('XREADGROUP GROUP g me STREAMS x >')).toEqual([
      'MULTI',
      'SELECT 0',
      'XGROUP CREATECONSUMER x g me',
      `XCLAIM x g me 0 1-1 TIME ${start} RETRYCOUNT 1 FORCE JUSTID`,
      'XGROUP SETID x g 1-1 ENTRIESREAD 1',
      'EXEC',
    ]);
  });
});

describe('a stream command of Redis 8 has effects that Redis 7.0 knows', () => {
  beforeEach(() => {
    keyspace.revision = revision.second;
    run(...[1, 2, 3, 4].map((id) => `XADD x ${id} f v`), 'XGROUP CREATE x g 0');
    run('XREADGROUP GROUP g me STREAMS x >', 'XACK x g 1 3');
  });

  it.each([
    ['XDELEX x DELREF IDS 2 1 2', 'XACK x g 2-0, XDEL x 1-0 2-0'],
    ['XACKDEL x g IDS 2 1 2', 'XACK x g 2-0, XDEL x 2-0'],
    ['XTRIM x MAXLEN 2 DELREF', 'XACK x g 2-0, XTRIM x MAXLEN = 2'],
    ['XTRIM x MAXLEN 0 ACKED', 'XTRIM x MAXLEN = 3, XDEL x 3-0, XSETID x 4-0 MAXDELETEDID 0-0'],
    ['XNACK x g SILENT IDS 1 2', 'XCLAIM x g  0 2-0 TIME 0 RETRYCOUNT 0 FORCE JUSTID'],
    ['XADD x IDMP p a * f v', `XADD x ${start}-0 f v`],
    ['XCFGSET x IDMP-MAXSIZE 5', ''],
    [
      'XREADGROUP GROUP g me CLAIM 0 NOACK STREAMS x >',
      `XCLAIM x g me 0 2-0 4-0 TIME ${start} RETRYCOUNT 2 FORCE JUSTID`,
    ],
  ])('%s', (line, expected) => {
    const effects = run(line).filter((effect) => effect.startsWith('X'));
    expect(effects.join(', ')).toBe(expected);
  });

  it('and reading a deleted entry again leaves it pending there', () => {
    run('XDEL x 2 4');
    expect(run('XREADGROUP GROUP g me STREAMS x 0')).toEqual([]);
  });
});

it('a transaction stays together, and a script has the effects of its calls', () => {
  const steps = ['SET a 1', 'GET a', 'SET b 1'].map((line) => ({ db: 0, frame: frameOf(line) }));
  const expected = ['MULTI', 'SELECT 0', 'SET a 1', 'SET b 1', 'EXEC'];
  expect(apply(...transactionFrames(null, steps).map(({ frame }) => frame))).toEqual(expected);
  const script = "redis.call('SET', 'a', 1) redis.call('GET', 'a') redis.call('SET', 'b', 1)";
  expect(apply(encodeCommand(['EVAL', script, '0']))).toEqual(expected);
});

it('an expired key is deleted before a command that would find it on a replica', () => {
  run('SET a 5 PX 100');
  nowMs += 100;
  expect(run('INCR a')).toEqual(['MULTI', 'SELECT 0', 'DEL a', 'INCR a', 'EXEC']);
  run('SET b 5 PX 100');
  nowMs += 100;
  expect(run('SET c 1')).toEqual(['SELECT 0', 'SET c 1', 'DEL b']);
});

it.each([
  [revision.fourth, 'HINCRBY h b 1', 'HDEL h a b c, HINCRBY h b 1', 'HDEL h a, HDEL h c'],
  [revision.fifth, 'HINCRBY h b 1', 'HDEL h b, HINCRBY h b 1', 'HDEL h a, HDEL h c'],
  [revision.fifth, 'HSET h stays 2', 'HSET h stays 2', 'HDEL h a, HDEL h b, HDEL h c'],
  [revision.fifth, 'RENAME h g', 'RENAME h g', 'HDEL g a, HDEL g b, HDEL g c'],
])('in revision %i, %s on a hash with expired fields is %s', (rules, line, own, ofExpiry) => {
  keyspace.revision = rules;
  run('HSET h stays 1', 'HSETEX h PX 100 FIELDS 3 a 1 b 1 c 1');
  nowMs += 100;
  const effects = run(line).filter((effect) => !/^(MULTI|SELECT|EXEC)/.test(effect));
  expect(effects.join(', ')).toBe(`${own}, ${ofExpiry}`);
});

it('the stream ends when no entry prolongs it, and the next one has another id', () => {
  expect(machine.effects).toMatchObject({ id: 'stream', offset: bytesOf('PING') });
  nowMs += 59_999;
  expect(apply(effectsFrame.of({ id: 'other', durationMs: 60_000 }).frame)).toEqual(['PING']);
  expect(machine.effects).toMatchObject({ id: 'stream', offset: 2 * bytesOf('PING') });
  nowMs += 60_000;
  expect(run('SET a 1')).toEqual([]);
  expect(machine.effects.stored()).toBeNull();
  apply(effectsFrame.of({ id: 'other', durationMs: 60_000 }).frame);
  expect(machine.effects).toMatchObject({ id: 'other', offset: bytesOf('PING') });
});

function bytesOf(line: string): number {
  return frameOf(line).length;
}

it('begins a new stream before years of writes make its offset inexact', () => {
  machine.effects.replaceWith({ id: 'old', offset: 2 ** 53 - 2 ** 40 - 1, endsMs: Infinity });
  expect(apply(encodeCommand(['SET', 'k', '1']))).not.toEqual([]);
  expect(machine.effects.id).toBe('old');
  apply(effectsFrame.of({ id: 'new', durationMs: 60_000 }).frame);
  expect(machine.effects.stored()).toMatchObject({ id: 'new', offset: 14 });
});
