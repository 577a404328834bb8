// The directories of `@kiwi/replica` in the record of a release.
import { deepStrictEqual } from 'node:assert';
import { cpSync, existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { foundCluster, openReplica } from '@kiwi/replica';
import type { DiskMachine, Machine } from '@kiwi/replica';
import { inTemporaryFolder, pack, unpack } from './archives.ts';

interface Deposit {
  readonly account: string;
  readonly amount: number;
}

const inMemory: Machine<Map<string, number>, Deposit, number> = {
  initial: () => new Map(),
  apply: (balances, { account, amount }) =>
    balances.set(account, (balances.get(account) ?? 0) + amount).get(account) as number,
};

const onDisk: DiskMachine<number, Deposit, number> = {
  storage: 'leveldb',
  apply(table, { account, amount }) {
    const balance = (table.get(account) ?? 0) + amount;
    table.set(account, balance);
    return balance;
  },
};

/** Several snapshots fall among these, and the last ones are only in the log. */
const deposits = Array.from({ length: 205 }, (_, n) => ({ account: `a${n % 2}`, amount: n }));
const balances = [10_506, 10_404];

const memberAt = (directory: string) => ({ id: 'a', address: '127.0.0.1:21951', directory });
/** The request ids must outlast the releases that open the record. */
const settings = { snapshotLogBytes: 4096, requestIdMs: 2 ** 31 - 1 };

const openers = {
  memory: (directory: string) =>
    openReplica({ ...memberAt(directory), ...settings, machine: inMemory }),
  leveldb: (directory: string) =>
    openReplica({ ...memberAt(directory), ...settings, machine: onDisk }),
};

/** A folder of its own keeps it apart from the data of the server. */
const archiveOf = (record: string) => join(record, 'replica', 'directories.tar.gz');

export const hasReplicas = (record: string): boolean => existsSync(archiveOf(record));

/** Keeps the directory of each kind of machine, as it is while its member runs. */
export function recordReplicas(record: string): Promise<void> {
  return inTemporaryFolder(async (folder) => {
    for (const [kind, open] of Object.entries(openers)) {
      const directory = join(folder, kind);
      await foundCluster(memberAt(directory));
      const replica = await open(directory);
      for (const [n, deposit] of deposits.entries()) {
        await replica.submit(deposit, { requestId: `deposit-${n}` });
      }
      cpSync(directory, join(folder, 'replica', kind), { recursive: true });
      await replica.close();
    }
    mkdirSync(join(record, 'replica'));
    await pack(archiveOf(record), folder, 'replica');
  });
}

/** Rejects unless each directory has all deposits, knows their request ids, and takes more. */
export function checkReplicas(record: string): Promise<void> {
  return inTemporaryFolder(async (folder) => {
    await unpack(archiveOf(record), folder);
    for (const [kind, open] of Object.entries(openers)) {
      for (const start of [1, 2]) {
        const replica = await open(join(folder, 'replica', kind));
        try {
          const found = {
            repeated: await replica.submit(deposits[3] as Deposit, { requestId: 'deposit-3' }),
            first: await replica.submit({ account: 'a0', amount: 0 }),
            second: await replica.submit({ account: 'a1', amount: 0 }),
            start: await replica.submit({ account: 'starts', amount: 1 }),
          };
          const [first, second] = balances;
          deepStrictEqual({ kind, ...found }, { kind, repeated: 4, first, second, start });
        } finally {
          await replica.close();
        }
      }
    }
  });
}
