import { CommandError } from '@kiwi/commands';
import type { Keyspace } from '@kiwi/keyspace';

/** The release whose replies Kiwi's commands follow. */
export const redisVersion = '7.2.4';

/** What all members know alike. */
export interface ReplicatedFacts {
  readonly keyspace: Keyspace;
  /** Whether the cluster follows a Redis. */
  readonly isReplica: boolean;
}

const sections: readonly (readonly [title: string, (facts: ReplicatedFacts) => string[]])[] = [
  ['Server', () => [`redis_version:${redisVersion}`, 'arch_bits:64']],
  ['Replication', ({ isReplica }) => [`role:${isReplica ? 'slave' : 'master'}`]],
  [
    'Keyspace',
    ({ keyspace }) =>
      keyspace.databases
        .filter(({ size }) => size > 0)
        .map(({ index, size, expiring }) => `db${index}:keys=${size},expires=${expiring}`),
  ],
];

const groups = ['all', 'default', 'everything'];

/**
 * The text of INFO for a script. Every member runs the script, so it has only fields that follow
 * from replicated state.
 * @throws CommandError for any other section, because an empty reply would look like an answer
 */
export function scriptInfo(facts: ReplicatedFacts, args: readonly string[]): string {
  const asked = args.slice(1).map((name) => name.toLowerCase());
  const known = [...groups, ...sections.map(([title]) => title.toLowerCase())];
  if (asked.some((name) => !known.includes(name))) {
    throw new CommandError(
      'ERR A script can only get the sections server, replication and keyspace of INFO: every member of the cluster runs the script, and the others differ between members',
    );
  }
  const isAll = asked.length === 0 || groups.some((group) => asked.includes(group));
  return sections
    .filter(([title]) => isAll || asked.includes(title.toLowerCase()))
    .map(([title, linesOf]) => [`# ${title}`, ...linesOf(facts), ''].join('\r\n'))
    .join('\r\n');
}
