/** The categories of commands, in the order in which Redis lists them. */
export const categories = [
  'keyspace',
  'read',
  'write',
  'set',
  'sortedset',
  'list',
  'hash',
  'string',
  'bitmap',
  'hyperloglog',
  'geo',
  'stream',
  'pubsub',
  'admin',
  'fast',
  'slow',
  'blocking',
  'dangerous',
  'connection',
  'transaction',
  'scripting',
  'json',
  'bloom',
] as const;

export function isCategory(name: string): boolean {
  return (categories as readonly string[]).includes(name.toLowerCase());
}
