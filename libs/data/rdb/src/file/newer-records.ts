import type { FileHeader } from './file-header.ts';

/** Records of newer servers that Kiwi cannot read, and how to get a file without them. */
interface NewerRecord {
  readonly what: string;
  readonly remedy: string;
}

const setWithTtls: NewerRecord = {
  what: 'a set whose members have TTLs',
  remedy: 'Remove the TTLs with SPERSIST, or move the members into a hash or a sorted set',
};

const ofRedis: Readonly<Record<number, NewerRecord>> = {
  33: {
    what: 'a Roaring bitmap',
    remedy: 'Store the bitmap as a string, for example with GET and SET',
  },
  34: setWithTtls,
  35: setWithTtls,
  241: { what: 'a mark of BLESS', remedy: 'List the keys with BLESS SCAN, and call BLESS CLEAR' },
};

const ofValkey: Readonly<Record<number, NewerRecord>> = {
  23: { what: 'a path hash', remedy: 'Copy its entries into ordinary hashes, and delete it' },
  242: { what: 'an embedded command', remedy: 'Import from the running server instead' },
};

export function newerRecordOf(type: number, header: FileHeader): NewerRecord | undefined {
  if (!header.isNewer) return undefined;
  return (header.isValkey ? ofValkey : ofRedis)[type];
}
