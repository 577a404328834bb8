import { describe, expect, it } from '@jest/globals';
import { revision } from '@kiwi/keyspace';
import { dataCommands } from '../data-commands.ts';
import { CommandRunner } from '../testing/run.ts';
import type { DataCommand } from './command.ts';

const given = ['SET s 5 EX 100', 'SET t text', 'GEOADD z 0.1 0.1 a 0.2 0.2 b 5 5 c', 'SET k old'];
const stateOf = (runner: CommandRunner) =>
  ['s', 't', 'k'].flatMap((key) => ['DUMP', 'PEXPIRETIME'].map((name) => runner.run(name, key)));

describe('a replica of an earlier release', () => {
  it.each([
    ...['SET s 6 IFEQ 5 KEEPTTL', 'DELEX s IFNE 6', 'DELIFEQ t text', 'DELIFEQ t other'],
    ...['MSETEX 2 s 1 t 2 XX PX 500', 'MSETEX 2 s 1 t 2 KEEPTTL', 'MSETEX 1 s 1 NX'],
    ...['INCREX s BYFLOAT 0.5', 'INCREX s EX 7', 'INCREX s PERSIST', 'INCREX s PXAT 1'],
    ...['BITOP DIFF k s t', 'BITOP ONE k no', 'ZUNIONSTORE k 2 z z AGGREGATE COUNT'],
    ...['GEOSEARCHSTORE k z BYPOLYGON 3 0 0 1 0 0 1 STOREDIST'],
  ])('has the same data after the effects of %s', (line) => {
    // oxlint-disable-next-line no-useless-assignment -- It stays unless the command replaces it.
    let effects: readonly (readonly string[])[] = [line.split(' ')];
    const replaceAll = (all: typeof effects) => (effects = all);
    const observed = (command: DataCommand): DataCommand => ({
      ...command,
      handler: (context, args, reply) => {
        const replace = (...all: typeof effects) => replaceAll(all);
        command.handler({ ...context, effects: { replace, replaceAll } }, args, reply);
      },
    });
    const source = new CommandRunner(dataCommands.map(observed));
    const replica = new CommandRunner(dataCommands);
    for (const call of given) for (const one of [source, replica]) one.run(...call.split(' '));
    replica.keyspace.revision = revision.first;
    replica.advance(3);

    effects = [line.split(' ')];
    expect(source.raw(2, ...line.split(' '))).not.toMatch(/^-/);
    for (const effect of effects) expect(replica.raw(2, ...effect)).not.toMatch(/^-/);
    expect(stateOf(replica)).toEqual(stateOf(source));
  });
});
