import { ReplicaError } from '../errors.ts';
import { classOf } from './value-tree.ts';

function refuse(): never {
  throw new ReplicaError('REPLICA_INVALID', 'a read must not change the state; submit a command');
}

/**
 * Shows a state to a query, and throws if the query changes it: one `sort()` would make this member
 * differ from the others for good. Bytes are copied. A proxy would break the user's own classes and
 * the properties of frozen objects, so those are shown as they are.
 */
export function readonlyView(state: unknown): unknown {
  const views = new Map<unknown, unknown>();
  const originals = new Map<unknown, unknown>();
  const writes = {
    set: refuse,
    defineProperty: refuse,
    deleteProperty: refuse,
    setPrototypeOf: refuse,
    preventExtensions: refuse,
  };

  function viewOf(value: unknown): unknown {
    if (typeof value !== 'object' || value === null) return value;
    if (views.has(value)) return views.get(value);
    const view = newView(value);
    views.set(value, view);
    originals.set(view, value);
    return view;
  }

  function newView(value: object): unknown {
    switch (classOf(value)) {
      case null:
      case 'Object':
      case 'Array':
        if (Object.isFrozen(value)) return value;
        return new Proxy(value, { ...writes, get: (_, key) => viewOf(Reflect.get(value, key)) });
      case 'Map':
      case 'Set':
        return new Proxy(value as Map<unknown, unknown>, { ...writes, get: memberOf });
      case 'Date':
        return new Date(value as Date);
      case 'Buffer':
        return Buffer.from(value as Buffer);
      case 'Uint8Array':
        return new Uint8Array(value as Uint8Array);
      default:
        return value;
    }
  }

  /** The methods of a Map or Set work only on the original. */
  function memberOf(target: Map<unknown, unknown>, key: string | symbol, view: unknown): unknown {
    const member: unknown = Reflect.get(target, key);
    if (typeof member !== 'function' || key === 'constructor') return member;
    if (/^(set|add|delete|clear|getOrInsert)/.test(String(key))) return refuse;
    if (key === 'forEach') {
      return (visit: (...args: unknown[]) => void, self: unknown) =>
        target.forEach((item, name) => visit.call(self, viewOf(item), viewOf(name), view));
    }
    const hasPairs = member === target.entries;
    if (hasPairs || member === target.keys || member === target.values) {
      return function* () {
        for (const item of member.call(target)) yield hasPairs ? item.map(viewOf) : viewOf(item);
      };
    }
    return (argument: unknown) => viewOf(member.call(target, originals.get(argument) ?? argument));
  }

  return viewOf(state);
}
