import { describe, expect, it } from '@jest/globals';
import { CommandTable, dataCommands } from '@kiwi/commands';
import type { DataCommand } from '@kiwi/commands';
import { Keyspace } from '@kiwi/keyspace';
import { snapshotOf } from '@kiwi/keyspace/testing';
import { Executor } from '@kiwi/state-machine';
import { UnclaimedReply, commandThatGivesBack } from './unclaimed-reply.ts';

const table = new CommandTable(dataCommands);

describe('elements that a blocking command removed without a client', () => {
  it.each([
    ['BLPOP none k 0'],
    ['BRPOP k 0'],
    ['BLMPOP 0 2 none k LEFT COUNT 2'],
    ['BLMPOP 0 1 k right COUNT 5'],
    ['BZPOPMIN z 0'],
    ['BZPOPMAX z 0'],
    ['BZMPOP 0 1 z MIN COUNT 2'],
  ])('%s: are back in their old position', (call) => {
    const keyspace = new Keyspace();
    const executor = new Executor(keyspace, () => undefined);
    executor.beginEntry(1_800_000_000_000, 1);
    const run = (args: readonly string[], reply = new UnclaimedReply()) => {
      executor.write(table.find(args[0] as string) as DataCommand, args, 0, reply);
      return reply.take();
    };
    run(['RPUSH', 'k', 'a', 'b', 'c']);
    run(['ZADD', 'z', '0.1', 'a', '2', 'b', '-inf', 'c']);
    const before = snapshotOf(keyspace);
    const args = call.split(' ');
    const command = commandThatGivesBack(args, run(args)) ?? [];
    expect(snapshotOf(keyspace)).not.toEqual(before);
    run(command);
    expect(snapshotOf(keyspace)).toEqual(before);
  });

  it.each([
    ['BLPOP k 0', []],
    ['BLMOVE k l LEFT RIGHT 0', ['element']],
    ['XREADGROUP GROUP g c BLOCK 0 STREAMS s >', ['s', '1-0', 'field', 'value']],
  ])('%s with the reply %j: need not be put back', (call, texts) => {
    expect(commandThatGivesBack(call.split(' '), texts)).toBeNull();
  });
});
