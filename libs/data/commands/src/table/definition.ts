import type { CommandFlag, CommandGroup, KeyFlag, KeySpec } from './command-info.ts';
import type { DataCommand } from './command.ts';

/** A command without what follows from its group and its flags. */
export type Definition = Omit<DataCommand, 'group' | 'categories'> &
  Partial<Pick<DataCommand, 'categories'>>;

/** @param category the ACL category of the group's commands */
export function commandOf(group: CommandGroup, category: string = group) {
  return (definition: Definition): DataCommand => {
    const has = (flag: CommandFlag) => definition.flags.includes(flag);
    const access = [...(has('readonly') ? ['read'] : []), ...(has('write') ? ['write'] : [])];
    // Redis reports the categories in this order.
    const categories = [
      ...(category === 'keyspace' ? [category, ...access] : [...access, category]),
      has('fast') ? 'fast' : 'slow',
      ...(has('blocking') ? ['blocking'] : []),
    ];
    return { group, categories, ...definition };
  };
}

export const bitmapCommand = commandOf('bitmap');
export const genericCommand = commandOf('generic', 'keyspace');
export const geoCommand = commandOf('geo');
export const hashCommand = commandOf('hash');
export const hyperLogLogCommand = commandOf('hyperloglog');
export const listCommand = commandOf('list');
export const setCommand = commandOf('set');
export const sortedSetCommand = commandOf('sorted-set', 'sortedset');
export const stringCommand = commandOf('string');

type KeyRange = Extract<KeySpec, { type: 'range' }>;

export function keyAt(position: number, ...flags: KeyFlag[]): KeyRange {
  return { type: 'range', first: position, last: position, step: 1, flags };
}

/** Every argument from this position on is a key. */
export function keysFrom(first: number, ...flags: KeyFlag[]): KeyRange {
  return { type: 'range', first, last: -1, step: 1, flags };
}

/** The first argument after the name is the only key. */
export function oneKey(...flags: KeyFlag[]): readonly KeySpec[] {
  return [keyAt(1, ...flags)];
}

/** Every `step`th argument is a key, from the first to the last. */
export function allKeys(step: number, ...flags: KeyFlag[]): readonly KeySpec[] {
  return [{ type: 'range', first: 1, last: -1, step, flags }];
}
