import { emptyHyperLogLog, HyperLogLog } from '@kiwi/datatypes';
import type { ContentReader } from '../stored-value.ts';
import { bulk, integer, nothing, ok, operation } from '../operation.ts';
import type { Operation } from '../operation.ts';
import { several } from '../operation-source.ts';
import type { OperationSource, Recipe } from '../operation-source.ts';
import { Content, contentAt, contentFor } from '../stored-value.ts';

/** A string, including bitmaps and HyperLogLogs. */
export class TextContent extends Content {
  text: string;

  constructor(text = '') {
    super();
    this.text = text;
  }

  describe(): string {
    const { text } = this;
    const start = text.length > 60 ? `${text.slice(0, 60)}...` : text;
    return `"${start}" (${text.length} bytes)`;
  }
}

export const textReader: ContentReader = {
  type: 'string',
  commands: (key) => [['GET', key]],
  parse: ([text]) => new TextContent(String(text)),
};

export function set(key: string, text: string): Operation {
  return operation(['SET', key, text], (state) => {
    state.set(key, { content: new TextContent(text), deadline: null });
    return ok;
  });
}

export function mset(texts: ReadonlyMap<string, string>): Operation {
  return operation(['MSET', ...[...texts].flat()], (state) => {
    for (const [key, text] of texts) {
      state.set(key, { content: new TextContent(text), deadline: null });
    }
    return ok;
  });
}

export function incrby(key: string, by: number): Operation {
  return operation(by === 1 ? ['INCR', key] : ['INCRBY', key, String(by)], (state) => {
    const content = contentFor(state, key, TextContent);
    content.text = String(Number(content.text) + by);
    return integer(Number(content.text));
  });
}

export function append(key: string, text: string): Operation {
  return operation(['APPEND', key, text], (state) => {
    const content = contentFor(state, key, TextContent);
    content.text += text;
    return integer(content.text.length);
  });
}

/** Zero bytes fill a gap between the old end and the offset. */
function setrange(key: string, offset: number, text: string): Operation {
  return operation(['SETRANGE', key, String(offset), text], (state) => {
    const content = contentFor(state, key, TextContent);
    const before = content.text.slice(0, offset).padEnd(offset, '\0');
    content.text = before + text + content.text.slice(offset + text.length);
    return integer(content.text.length);
  });
}

/** A read. It must see all earlier writes of its connection. */
function get(key: string): Operation {
  return operation(['GET', key], (state) => {
    const content = contentAt(state, key, TextContent);
    return content === undefined ? nothing : bulk(content.text);
  });
}

/** Bit 0 is the most significant bit of the first byte. */
export function setbit(key: string, offset: number, bit: 0 | 1): Operation {
  return operation(['SETBIT', key, String(offset), String(bit)], (state) => {
    const content = contentFor(state, key, TextContent);
    const at = offset >> 3;
    const mask = 0x80 >> (offset & 7);
    const text = content.text.padEnd(at + 1, '\0');
    const byte = text.charCodeAt(at);
    const changed = String.fromCharCode(bit === 1 ? byte | mask : byte & ~mask);
    content.text = text.slice(0, at) + changed + text.slice(at + 1);
    return integer((byte & mask) === 0 ? 0 : 1);
  });
}

function bitcount(key: string): Operation {
  return operation(['BITCOUNT', key], (state) => {
    let bits = 0;
    const text = contentAt(state, key, TextContent)?.text ?? '';
    for (let i = 0; i < text.length; i++) {
      for (let byte = text.charCodeAt(i); byte > 0; byte >>= 1) bits += byte & 1;
    }
    return integer(bits);
  });
}

/**
 * Computes the registers with the server's own code, because the test only checks that they are not
 * lost.
 */
function pfadd(key: string, elements: readonly string[]): Operation {
  return operation(['PFADD', key, ...elements], (state) => {
    const existing = contentAt(state, key, TextContent);
    const counter = new HyperLogLog(existing?.text ?? emptyHyperLogLog);
    for (const element of elements) counter.add(element);
    if (existing !== undefined && !counter.hasChanged) return integer(0);
    counter.invalidate();
    if (existing !== undefined) existing.text = counter.toString();
    else state.set(key, { content: new TextContent(counter.toString()), deadline: null });
    return integer(1);
  });
}

const blobBytes = 100_000;
/** Length of a bitmap: 50 KB, so that it is stored in chunks. */
const bits = 400_000;

export const stringRecipes: readonly Recipe[] = [
  { weight: 24, make: (own, dice) => set(own.key(dice, 'string'), own.text()) },
  { weight: 3, make: (own, dice) => mset(own.texts(own.keys(dice, 'string', 8))) },
  { weight: 14, make: (own, dice) => incrby(own.key(dice, 'counter'), 1) },
  { weight: 4, make: (own, dice) => incrby(own.key(dice, 'counter'), dice.integer(-9, 99)) },
  { weight: 10, make: (own, dice) => append(own.key(dice, 'log'), `${own.serial()},`) },
  { weight: 5, make: (own, dice) => get(own.key(dice, dice.pick(['string', 'log']))) },
  { weight: 0.2, make: (own, dice) => set(own.key(dice, 'blob'), blob(own)) },
  {
    weight: 2,
    make: (own, dice) => setrange(own.key(dice, 'blob'), dice.integer(0, blobBytes), own.text()),
  },
  { weight: 1, make: (own, dice) => append(own.key(dice, 'blob'), own.text()) },
  {
    weight: 3,
    make: (own, dice) =>
      setbit(own.key(dice, 'bits'), dice.integer(0, bits - 1), dice.chance(0.7) ? 1 : 0),
  },
  { weight: 0.5, make: (own, dice) => bitcount(own.key(dice, 'bits')) },
  {
    weight: 2,
    make: (own, dice) =>
      pfadd(
        own.key(dice, 'counted'),
        several(dice, 3, () => own.text()),
      ),
  },
];

function blob(own: OperationSource): string {
  const text = own.text();
  return text.repeat(Math.ceil(blobBytes / text.length));
}
