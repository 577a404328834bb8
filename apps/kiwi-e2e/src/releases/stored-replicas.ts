// The directories of `@kiwi/replica` in the record of a release.
import { deepStrictEqual } from 'node:assert';
import { cpSync, existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { foundCluster, openReplica, restoreCluster } from '@kiwi/replica';
import type { DiskMachine, Machine } from '@kiwi/replica';
import { waitUntil } from '@kiwi/test-cluster';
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

/** The second versions keep cents, so a migration that is lost or repeated changes a balance. */
const inCents = ({ account, amount }: Deposit): Deposit => ({ account, amount: 100 * amount });

const migratedInMemory: typeof inMemory = {
  ...inMemory,
  version: 2,
  previous: inMemory,
  migrate: (old) => new Map(Array.from(old, ([account, balance]) => [account, 100 * balance])),
  apply: async (state, deposit, context) =>
    (await inMemory.apply(state, inCents(deposit), context)) / 100,
};

const migratedOnDisk: typeof onDisk = {
  ...onDisk,
  version: 2,
  previous: onDisk,
  async migrate(table) {
    for (const [account, balance] of await table.list()) table.set(account, 100 * balance);
  },
  apply: async (table, deposit, context) =>
    (await onDisk.apply(table, inCents(deposit), context)) / 100,
};

/** Several snapshots fall among these, and the last ones are only in the log. */
const deposits = Array.from({ length: 205 }, (_, n) => ({ account: `a${n % 2}`, amount: n }));
const depositsOfFirstVersion = 202;
const balances = [10_506, 10_404];

const memberAt = (directory: string) => ({ id: 'a', address: '127.0.0.1:21951', directory });
/** The request ids must outlast the releases that open the record. */
const settings = { snapshotLogBytes: 4096, requestIdMs: 2 ** 31 - 1 };

const openers = {
  memory: (directory: string, version: number) =>
    openReplica({
      ...memberAt(directory),
      ...settings,
      machine: version === 1 ? inMemory : migratedInMemory,
    }),
  leveldb: (directory: string, version: number) =>
    openReplica({
      ...memberAt(directory),
      ...settings,
      machine: version === 1 ? onDisk : migratedOnDisk,
    }),
};

/** A folder of its own keeps it apart from the data of the server. */
const archiveOf = (record: string) => join(record, 'replica', 'directories');

export const hasReplicas = (record: string): boolean => existsSync(join(record, 'replica'));

/** Keeps a migrated directory of each kind of machine, as it is while in use, and its backup. */
export function recordReplicas(record: string): Promise<void> {
  return inTemporaryFolder(async (folder) => {
    for (const [kind, open] of Object.entries(openers)) {
      const directory = join(folder, kind);
      await foundCluster(memberAt(directory));
      let replica = await open(directory, 1);
      for (const [n, deposit] of deposits.entries()) {
        if (n === depositsOfFirstVersion) {
          await replica.close();
          const migrating = (replica = await open(directory, 2));
          await waitUntil('the replica has migrated', () => migrating.version === 2);
        }
        await replica.submit(deposit, { requestId: `deposit-${n}` });
      }
      const kept = join(folder, 'replica', kind);
      cpSync(directory, kept, { recursive: true });
      await replica.backup(`${kept}.backup`);
      await replica.close();
    }
    mkdirSync(join(record, 'replica'));
    await pack(archiveOf(record), folder, 'replica');
  });
}

/** Opens each recorded directory, and restores each backup. */
export function checkReplicas(record: string): Promise<void> {
  return inTemporaryFolder(async (folder) => {
    await unpack(archiveOf(record), folder);
    for (const [kind, open] of Object.entries(openers)) {
      const directory = join(folder, 'replica', kind);
      const backup = `${directory}.backup`;
      // Release 1.1 had neither versions nor backups.
      const version = existsSync(backup) ? 2 : 1;
      await checkReplica(open, directory, version);
      if (version === 1) continue;
      const restored = `${directory}-restored`;
      await restoreCluster({ ...memberAt(restored), backup });
      await checkReplica(open, restored, version);
    }
  });
}

/** Rejects unless the directory has all deposits, knows their request ids, and takes more. */
async function checkReplica(
  open: (typeof openers)[keyof typeof openers],
  directory: string,
  version: number,
): Promise<void> {
  for (const start of [1, 2]) {
    const replica = await open(directory, version);
    try {
      const found = {
        directory,
        repeated: await replica.submit(deposits[3] as Deposit, { requestId: 'deposit-3' }),
        first: await replica.submit({ account: 'a0', amount: 0 }),
        second: await replica.submit({ account: 'a1', amount: 0 }),
        start: await replica.submit({ account: 'starts', amount: 1 }),
        version: replica.version,
      };
      const [first, second] = balances;
      deepStrictEqual(found, { directory, repeated: 4, first, second, start, version });
    } finally {
      await replica.close();
    }
  }
}
