// MessagePack alone changes some values: -0, half of a surrogate pair, the key `__proto__`, an
// object that appears twice. A member that restored them would differ from one that did not. So a
// value first becomes a tree of tagged arrays, which keeps it exactly, or is refused.
import { ReplicaError } from '../errors.ts';

/** Logs and snapshots hold these numbers. */
const tag = {
  ...({ array: 0, object: 1, bareObject: 2, map: 3, set: 4, date: 5, buffer: 6 } as const),
  ...({ bytes: 7, bigint: 8, negativeZero: 9, utf16: 10, repeated: 11 } as const),
};
/** Every member must be able to decode a value, however deep its stack is at the time. */
const depthMax = 500;

/** Whether UTF-8 can hold a text. */
export function isWellFormed(text: string): boolean {
  return (text as string & { isWellFormed(): boolean }).isWellFormed();
}

/** The name of an object's class. Unlike `instanceof`, it also works in a test runner's sandbox. */
export function classOf(value: object): string | null {
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (prototype === null) return null;
  return Object.hasOwn(prototype, 'constructor') ? prototype.constructor.name : 'derived object';
}

export function toTree(root: unknown, what: string): unknown {
  const numbers = new Map<object, number>();
  const path: unknown[] = [];

  function refuse(problem: string): never {
    const steps = path.slice(0, 12).map((step) => (typeof step === 'object' ? '*' : String(step)));
    const text = `${[what, ...steps].join('.')} ${problem}; use plain data, or bring a codec`;
    throw new ReplicaError('REPLICA_INVALID', text);
  }

  function below(step: unknown, value: unknown): unknown {
    if (path.push(step) > depthMax) refuse(`is nested more than ${depthMax} deep`);
    const tree = treeOf(value);
    path.pop();
    return tree;
  }

  function treeOf(value: unknown): unknown {
    switch (typeof value) {
      case 'string':
        return isWellFormed(value) ? value : [tag.utf16, Buffer.from(value, 'utf16le')];
      case 'number':
        return Object.is(value, -0) ? [tag.negativeZero] : value;
      case 'bigint':
        return [tag.bigint, String(value)];
      case 'function':
      case 'symbol':
        return refuse(`is a ${typeof value}`);
      case 'object':
        return value === null ? null : treeOfObject(value);
      default:
        return value;
    }
  }

  function treeOfObject(value: object): unknown {
    if (numbers.has(value)) return [tag.repeated, numbers.get(value)];
    numbers.set(value, numbers.size);
    const name = classOf(value);
    if (name === 'Object' || name === null) {
      const tree: unknown[] = [name === null ? tag.bareObject : tag.object];
      for (const key of Reflect.ownKeys(value)) {
        const property = Object.getOwnPropertyDescriptor(value, key);
        if (!property?.enumerable || !('value' in property)) {
          refuse(`has the getter or hidden property ${String(key)}`);
        }
        tree.push(below(key, key), below(key, Reflect.get(value, key)));
      }
      return tree;
    }
    if (name === 'Buffer') return [tag.buffer, value];
    if (name === 'Uint8Array') return [tag.bytes, value];
    if (!['Array', 'Map', 'Set', 'Date'].includes(name)) refuse(`is an instance of ${name}`);
    if (Object.keys(value).length !== (Array.isArray(value) ? value.length : 0)) {
      refuse(`has holes or properties that no plain ${name} has`);
    }
    if (name === 'Date') return [tag.date, (value as Date).getTime()];
    if (name === 'Map') {
      const tree: unknown[] = [tag.map];
      for (const [key, item] of value as Map<unknown, unknown>) {
        tree.push(below(key, key), below(key, item));
      }
      return tree;
    }
    const tree: unknown[] = [name === 'Set' ? tag.set : tag.array];
    for (const item of value as Iterable<unknown>) tree.push(below(tree.length - 1, item));
    return tree;
  }

  return treeOf(root);
}

/** The value shares no memory with the tree. */
export function fromTree(tree: unknown, objects: unknown[] = []): unknown {
  if (!Array.isArray(tree)) return tree;
  const at = (i: number) => fromTree(tree[i], objects);
  const build = <T>(value: T, step = 0, add?: (value: T, i: number) => unknown): T => {
    objects.push(value);
    if (add !== undefined) for (let i = 1; i < tree.length; i += step) add(value, i);
    return value;
  };
  switch (tree[0]) {
    case tag.array:
      return build<unknown[]>([], 1, (array, i) => array.push(at(i)));
    case tag.set:
      return build(new Set(), 1, (set, i) => set.add(at(i)));
    case tag.map:
      return build(new Map(), 2, (map, i) => map.set(at(i), at(i + 1)));
    case tag.object:
    case tag.bareObject:
      return build(tree[0] === tag.object ? {} : Object.create(null), 2, (object, i) =>
        define(object, at(i) as string, at(i + 1)),
      );
    case tag.date:
      return build(new Date(tree[1]));
    case tag.buffer:
      return build(Buffer.from(tree[1]));
    case tag.bytes:
      return build(new Uint8Array(tree[1]));
    case tag.bigint:
      return BigInt(tree[1]);
    case tag.negativeZero:
      return -0;
    case tag.utf16:
      return Buffer.from(tree[1]).toString('utf16le');
    case tag.repeated:
      return objects[tree[1]];
    default:
      throw new Error('a stored value was written with another codec');
  }
}

function define(object: Record<string, unknown>, key: string, value: unknown): void {
  if (key !== '__proto__') object[key] = value;
  else {
    const property = { value, writable: true, enumerable: true, configurable: true };
    Object.defineProperty(object, key, property);
  }
}
