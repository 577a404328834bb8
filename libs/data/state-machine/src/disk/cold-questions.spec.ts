import { describe, expect, it } from '@jest/globals';
import { logFeatures } from '@kiwi/commands';
import type { DataCommand, LogFeature } from '@kiwi/commands';
import { inMemory } from '@kiwi/keyspace';
import type { Database, DiskStore } from '@kiwi/keyspace';
import { MemoryRuns } from '@kiwi/keyspace/testing';
import { ReplyEncoder } from '@kiwi/resp-protocol';
import { loadLua } from '@kiwi/scripting/node';
import { tokenArguments } from '../entry/token-frame.ts';
import { batchOf, FaultyMember, framesOf } from '../testing/faulty-member.ts';
import { EntryPrefetcher, prefetchCommand } from './entry-prefetcher.ts';

const texts = Array.from({ length: 1500 }, (_, i) => String(i).padEnd(100));
const filling = [
  ['SET', 'string', texts.join('')],
  ['SETRANGE', 'changed', '99999', 'x'],
  ['HSET', 'hash', ...texts.flatMap((text) => [text, 'v'])],
  ['SADD', 'set', ...texts],
  ['ZADD', 'zset', ...texts.flatMap((text) => ['1', text])],
  ['RPUSH', 'list', ...texts],
  ...texts.map((text) => ['XADD', 'stream', '*', 'f', text]),
  ['PEXPIREAT', 'hash', '1900000000000'],
];
/** The block with the key, and the summary of its page. */
const recordBytesMax = 2048;

/** A member with a large value of each type on disk. */
class ColdMember extends FaultyMember {
  readonly #runs = new MemoryRuns();
  #index = 0;

  constructor(...lacking: LogFeature[]) {
    super(loadLua);
    this.machine.features.replaceWith(logFeatures.filter((feature) => !lacking.includes(feature)));
    this.keyspace.diskSettings = { ...inMemory, memoryBytes: 64 * 1024 * 1024 };
  }

  /** Applies an entry, and then forgets what is in memory. */
  async write(...commands: string[][]): Promise<this> {
    this.machine.apply([batchOf(++this.#index, framesOf(...commands))]);
    await this.#runs.save(this.keyspace);
    this.#runs.loadInto(this.keyspace);
    return this;
  }

  /** Prefetches and runs a command. Returns its reply, and whether it has read a value. */
  async ask(line: string): Promise<[string, boolean]> {
    await this.write();
    const args = line.split(' ');
    const command = this.machine.commands.commandOf(args) as DataCommand;
    const reads: Promise<unknown>[] = [];
    prefetchCommand(this.keyspace.databases[0] as Database, command, args, reads, 64);
    await Promise.all(reads);
    const reply = new ReplyEncoder();
    this.machine.executor.runFor(command, args, 0, reply, true);
    this.keyspace.settle();
    const bytes = this.keyspace.disk?.records.statistics.bytesRead ?? NaN;
    const text = [reply.take()].flat().join('');
    return [text.trim().replaceAll('\r\n', ' '), !(bytes <= recordBytesMax)];
  }
}

it('the record of a token is read from disk before its retry is applied', async () => {
  const token = { token: 't', ttlSeconds: 600, user: 'u', slot: 0, digest: '123456' };
  const call = tokenArguments({ ...token, protocol: 2, details: null }, ['DEL', 'k']);
  const { keyspace, machine } = await new ColdMember().write(call);
  const disk = keyspace.disk as DiskStore;
  await new EntryPrefetcher(keyspace, machine.commands).pendingOf(disk, batchOf(2, framesOf(call)));
  const { blockingReads } = disk.records.statistics;
  expect(keyspace.tokensOf(0).peek(call[1] as string)).toContain(':0');
  expect(disk.records.statistics.blockingReads).toBe(blockingReads);
});

describe('a command on a large value on disk', () => {
  it('reads a long field once, however often it names it, and keeps nothing of it', async () => {
    const member = await new ColdMember().write(['HSET', 'hash', 'f', 'x'.repeat(1_000_000)]);
    const bytesRead = () => member.keyspace.disk?.records.statistics.bytesRead;
    await member.ask(`HMGET hash${' f'.repeat(10)}`);
    expect(bytesRead()).toBeLessThan(2_000_000);
    expect(member.keyspace.disk?.paging.leaves.recent.last).toBeNull();
  });

  it('ends ZINTERCARD at its limit', async () => {
    const members = Array.from({ length: 4000 }, (_, i) => String(i).padEnd(500));
    const member = await new ColdMember().write(
      ['ZADD', 'zset', ...members.flatMap((one) => ['1', one])],
      ['SADD', 'set', ...members],
    );
    for (const key of ['zset', 'set']) {
      expect((await member.ask(`ZINTERCARD 1 ${key} LIMIT 5`))[0]).toBe(':5');
      expect(member.keyspace.disk?.records.statistics.bytesRead).toBeLessThan(500_000);
    }
  });
});

describe('questions about a large value on disk', () => {
  const filled = new ColdMember().write(...filling);

  it.each([
    ['EXISTS hash missing string', ':2'],
    ['TOUCH zset', ':1'],
    ['TYPE zset', '+zset'],
    ['TYPE changed', '+string'],
    ['TTL set', ':-1'],
    ['PEXPIRETIME hash', ':1900000000000'],
    ['STRLEN string', ':150000'],
    ['STRLEN changed', ':100000'],
    ['HLEN hash', ':1500'],
    ['SCARD set', ':1500'],
    ['ZCARD zset', ':1500'],
    ['LLEN list', ':1500'],
    ['XLEN stream', ':1500'],
    ['HLEN missing', ':0'],
    ['HLEN set', '-WRONGTYPE Operation against a key holding the wrong kind of value'],
    ['SCAN 0 COUNT 100 TYPE hash', '*2 $1 0 *1 $4 hash'],
  ])('need only the record of its key: %s', async (line, reply) => {
    expect(await (await filled).ask(line)).toEqual([reply, false]);
  });

  it('include changes of its deadline, and UNLINK', async () => {
    const member = await new ColdMember().write(...filling);
    expect(await member.ask('EXPIRE set 100')).toEqual([':1', false]);
    expect(await member.ask('PERSIST set')).toEqual([':1', false]);
    expect(await member.ask('SCARD set')).toEqual([':1500', false]);
    expect(await member.ask('UNLINK set string')).toEqual([':2', false]);
    expect(member.keyspace.lazyFreedObjects).toBe(1);
  });

  it('follow its changes, and leave out fields that have expired', async () => {
    const member = await new ColdMember().write(...filling);
    const deadlineMs = member.keyspace.clock.appliedMs + 1000;
    await member.write(
      ['LTRIM', 'list', '100', '-1'],
      ['HDEL', 'hash', texts[0] as string],
      ['HPEXPIREAT', 'hash', String(deadlineMs), 'FIELDS', '1', texts[1] as string],
    );
    expect(await member.ask('LLEN list')).toEqual([':1400', false]);
    expect(await member.ask('HLEN hash')).toEqual([':1499', false]);
    member.keyspace.clock.nowMs = deadlineMs;
    expect(member.keyspace.databases[0]?.lookupLength('hash', 'hash')).toBe(1498);
  });

  it('need the value for a length that was written before the fourth revision', async () => {
    const member = new ColdMember(
      'fourthRevision',
      'fifthRevision',
      'sixthRevision',
      'seventhRevision',
      'eighthRevision',
      'ninthRevision',
    );
    await member.write(...filling);
    expect(await member.ask('TYPE set')).toEqual(['+set', false]);
    member.machine.features.enable(logFeatures);
    expect(await member.ask('SCARD set')).toEqual([':1500', true]);
    await member.write(['SADD', 'set', 'new']);
    expect(await member.ask('SCARD set')).toEqual([':1501', false]);
  });
});
