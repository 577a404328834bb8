import { lookUp } from '@kiwi/datatypes';

/** Each key of the table names one or more commands. */
const byNames = {
  'saddex sexpire sexpireat sexpiretime spersist spexpire spexpireat spexpiretime spttl sttl':
    'set members have no TTLs in Kiwi; use a hash with HEXPIRE, or a sorted set of expiration times',
  bless: 'no key is exempt from eviction; use a volatile policy, and give such keys no TTL',
  bitrangeintarray: 'use BITPOS to find set bits, or GETRANGE to read the bytes',
  'bitconvert bitroarop': 'Kiwi holds bitmaps as strings; turn Roaring bitmaps off in Redis',
  backup: 'use kiwi backup (docs/operating/backup.md)',
  'acl|delrole acl|getrole acl|roles acl|setrole':
    'Kiwi has no roles; give each user its rules with ACL SETUSER',
  'acl|digest': 'the users are replicated, so all nodes have the same; ACL LIST shows them',
  'config|info': 'use CONFIG GET; docs/reference/configuration.md explains each setting',
};

/**
 * Commands of Redis 8.10 and 8.12 and of Valkey 9.2 that Kiwi lacks, each with advice. A subcommand
 * is written as `container|sub`.
 */
export const lackingCommands: Readonly<Record<string, string>> = Object.fromEntries(
  Object.entries(byNames).flatMap(([names, advice]) =>
    names.split(' ').map((name) => [name, advice]),
  ),
);

/** Ends a sentence about a command of another server. It is empty without advice. */
export function adviceOnCommand(name: string): string {
  const advice = lookUp(lackingCommands, name.toLowerCase());
  return advice === undefined ? '' : ` (${advice})`;
}
