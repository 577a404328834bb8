import { revision } from '@kiwi/keyspace';
import type { CommandInfo } from '../table/command.ts';
import { oneKey } from '../table/key-specs.ts';

type Shared = Pick<CommandInfo, 'flags' | 'group' | 'categories' | 'keys' | 'revision'>;

/** What the table says of every command that changes a filter. */
export const writesBloom: Shared = {
  flags: ['write', 'denyoom'],
  group: 'bf',
  categories: ['write', 'slow', 'bloom'],
  keys: oneKey('RW', 'access', 'update'),
  revision: revision.second,
};

/** What the table says of every command that reads a filter. */
export const readsBloom: Shared = {
  flags: ['readonly', 'fast'],
  group: 'bf',
  categories: ['read', 'fast', 'bloom'],
  keys: oneKey('RO', 'access'),
  revision: revision.second,
};
