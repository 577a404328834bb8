import { unsigned } from './encoder.ts';
import { loop } from './instructions.ts';

/** Code to add to a function of a module. It must leave the stack as it was. */
export interface Insertion {
  /** Runs when the function is called. */
  readonly atStart?: readonly number[];
  /** Runs in each round of each loop. */
  readonly inLoops?: readonly number[];
  /** The number of loops of the function, which is checked. */
  readonly loops?: number;
}

const headerBytes = 8;
const codeSection = 10;

/** Returns a module with code added to some of its functions, which are named by their index. */
export function insertCode(
  module: Uint8Array,
  importedFunctions: number,
  insertions: ReadonlyMap<number, Insertion>,
): Uint8Array<ArrayBuffer> {
  for (let at = headerBytes; at < module.length;) {
    const size = readUnsigned(module, at + 1);
    const end = size.next + size.value;
    if (module[at] === codeSection) {
      const code = changeBodies(module.subarray(size.next, end), importedFunctions, insertions);
      return Uint8Array.from(
        Buffer.concat([
          module.subarray(0, at),
          Uint8Array.from([codeSection, ...unsigned(code.length)]),
          code,
          module.subarray(end),
        ]),
      );
    }
    at = end;
  }
  throw new Error('the module has no code');
}

function changeBodies(
  section: Uint8Array,
  importedFunctions: number,
  insertions: ReadonlyMap<number, Insertion>,
): Uint8Array {
  const count = readUnsigned(section, 0);
  const parts = [section.subarray(0, count.next)];
  let at = count.next;
  for (let i = 0; i < count.value; i++) {
    const size = readUnsigned(section, at);
    const end = size.next + size.value;
    const insertion = insertions.get(importedFunctions + i);
    if (insertion === undefined) parts.push(section.subarray(at, end));
    else {
      const body = changeBody(section.subarray(size.next, end), insertion);
      parts.push(Uint8Array.from(unsigned(body.length)), body);
    }
    at = end;
  }
  return Buffer.concat(parts);
}

function changeBody(body: Uint8Array, insertion: Insertion): Uint8Array {
  const { atStart = [], inLoops = [], loops = 0 } = insertion;
  const start = endOfLocals(body);
  const parts = [body.subarray(0, start), Uint8Array.from(atStart)];
  let from = start;
  let found = 0;
  for (let at = start; inLoops.length > 0 && at < body.length; at++) {
    if (body[at] !== loop[0] || body[at + 1] !== loop[1]) continue;
    parts.push(body.subarray(from, at + loop.length), Uint8Array.from(inLoops));
    from = at + loop.length;
    found++;
  }
  // The same bytes could mean something else in the middle of an instruction.
  if (found !== loops) throw new Error(`a function has ${found} loops instead of ${loops}`);
  return Buffer.concat([...parts, body.subarray(from)]);
}

/** Behind the declarations of local variables, which are pairs of a number and a type. */
function endOfLocals(body: Uint8Array): number {
  const groups = readUnsigned(body, 0);
  let at = groups.next;
  for (let i = 0; i < groups.value; i++) at = readUnsigned(body, at).next + 1;
  return at;
}

/** Reads an unsigned LEB128 integer. */
function readUnsigned(bytes: Uint8Array, start: number): { value: number; next: number } {
  let value = 0;
  let at = start;
  for (let shift = 0; ; shift += 7) {
    const byte = bytes[at++] as number;
    value += (byte & 0x7f) * 2 ** shift;
    if (byte < 0x80) return { value, next: at };
  }
}
