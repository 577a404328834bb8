import {
  cardinalityOf,
  describeSparse,
  emptyHyperLogLog,
  HyperLogLog,
  isDenseHyperLogLog,
  sliceOf,
} from '@kiwi/datatypes';
import type { Database } from '@kiwi/keyspace';
import type { ReplySink } from '@kiwi/resp-protocol';
import { chargeScript } from '../limits/work-limit.ts';
import { CommandError } from '../table/command-error.ts';
import { hyperLogLogCommand, keyAt } from '../table/definition.ts';
import { hyperLogLogAt, registerError } from './pfadd.ts';

const keyMissing = new CommandError('ERR The specified key does not exist');
const notSparse = new CommandError('ERR HLL encoding is not sparse');

export const pfdebug = hyperLogLogCommand({
  name: 'pfdebug',
  syntax: 'subcommand key',
  isInternal: true,
  arity: 3,
  flags: ['write', 'denyoom', 'admin'],
  categories: ['write', 'hyperloglog', 'admin', 'slow', 'dangerous'],
  keys: [keyAt(2, 'RW', 'access')],
  since: '2.8.9',
  summary:
    'Shows how a HyperLogLog is stored (GETREG, DECODE, ENCODING) or makes it dense (TODENSE).',
  complexity: 'N/A',
  work: 'constant',
  handler: ({ db }, args, reply) => {
    const subcommand = args[1] as string;
    const key = args[2] as string;
    const value = hyperLogLogAt(db, key);
    if (value === undefined) throw keyMissing;
    try {
      run(subcommand, db, key, sliceOf(value, 0, value.length), reply);
    } catch (error) {
      throw registerError(error);
    }
  },
});

function run(subcommand: string, db: Database, key: string, text: string, reply: ReplySink): void {
  switch (subcommand.toUpperCase()) {
    case 'GETREG': {
      const registers = makeDense(db, key, text).registers();
      reply.array(registers.length);
      for (const value of registers) reply.integer(value);
      return;
    }
    case 'DECODE':
      if (isDenseHyperLogLog(text)) throw notSparse;
      return reply.bulk(describeSparse(text));
    case 'ENCODING':
      return reply.simple(isDenseHyperLogLog(text) ? 'dense' : 'sparse');
    case 'TODENSE':
      makeDense(db, key, text);
      return reply.integer(isDenseHyperLogLog(text) ? 0 : 1);
    default:
      throw new CommandError(`ERR Unknown PFDEBUG subcommand '${subcommand}'`);
  }
}

/** Returns the HyperLogLog at a key after converting it to the dense encoding. */
function makeDense(db: Database, key: string, text: string): HyperLogLog {
  const counter = new HyperLogLog(text);
  if (!counter.isDense) {
    counter.makeDense();
    db.putKeepingTtl(key, counter.toString());
  }
  return counter;
}

/** Far fewer elements than in Redis, because the test blocks all other clients. */
const elementsMax = 20_000;
/** Six times the standard error, which is 1.04 / sqrt(16384). */
const errorMax = 6 * 0.008125;
const selfTestUnits = 2_000_000;

export const pfselftest = hyperLogLogCommand({
  name: 'pfselftest',
  isInternal: true,
  arity: 1,
  flags: ['admin'],
  categories: ['hyperloglog', 'admin', 'slow', 'dangerous'],
  keys: [],
  since: '2.8.9',
  summary: 'Checks that dense and sparse HyperLogLogs agree and estimate well.',
  complexity: 'N/A',
  work: 'constant',
  handler: (context, _args, reply) => {
    chargeScript(context, selfTestUnits);
    const either = new HyperLogLog(emptyHyperLogLog);
    const dense = new HyperLogLog(emptyHyperLogLog);
    dense.makeDense();
    let next = 1;
    for (let count = 1; count <= elementsMax; count++) {
      either.add(`element:${count}`);
      dense.add(`element:${count}`);
      if (count !== next) continue;
      next *= 2;
      check(either, dense, count);
    }
    reply.ok();
  },
});

function check(either: HyperLogLog, dense: HyperLogLog, count: number): void {
  const estimate = cardinalityOf(dense.toString());
  if (estimate !== cardinalityOf(either.toString())) {
    throw new CommandError('TESTFAILED sparse and dense HyperLogLogs disagree');
  }
  // A small count may be off by one.
  if (Math.abs(estimate - count) > Math.max(1, count * errorMax)) {
    throw new CommandError(`TESTFAILED the estimate of ${count} elements is ${estimate}`);
  }
}
