import { Packr } from 'msgpackr';
import { demand } from '../errors.ts';
import { fromTree, toTree } from './value-tree.ts';

/** Turns values into bytes and back, without loss. */
export interface Codec<Value> {
  encode(value: Value): Uint8Array;
  decode(bytes: Uint8Array): Value;
}

export const packr = new Packr({ useRecords: false });

/** msgpackr prepares each buffer that it meets, which costs more than a copy into a known one. */
const known = Buffer.allocUnsafeSlow(4096);

/** The tree is valid until the next call. */
function unpackTree(bytes: Uint8Array): unknown {
  if (bytes.length > known.length) {
    // msgpackr reads text faster from a Buffer.
    return packr.unpack(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length));
  }
  known.set(bytes);
  return packr.unpack(known, bytes.length);
}

/** Returns the user's codec or the default. `what` names the value in errors. */
export function codecOf(what: string, own?: Codec<unknown>): Codec<unknown> {
  if (own === undefined) {
    return {
      encode: (value) => packr.pack(toTree(value, what)),
      decode: (bytes) => fromTree(unpackTree(bytes)),
    };
  }
  // Both directions copy, because the codec may reuse its buffer or keep a view of the log's.
  return {
    encode(value) {
      const bytes = own.encode(value);
      demand(bytes instanceof Uint8Array, `the codec of the ${what} must return a Uint8Array`);
      return Buffer.from(bytes);
    },
    decode: (bytes) => own.decode(Buffer.from(bytes)),
  };
}
