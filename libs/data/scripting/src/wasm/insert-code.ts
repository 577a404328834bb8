import { loop, readUnsigned, unsigned } from '@kiwi/wasm';

const branchTable = 0x0e;
const singleConstant = 0x43;
const doubleConstant = 0x44;
const lastOpcode = 0xc4;

const integerCounts = Uint8Array.from({ length: lastOpcode + 1 }, (_, code) => integersAfter(code));

/**
 * The positions at which the bodies of a function's loops begin. Its code begins at `start`. This
 * runs in V8's interpreter while the first script waits, so most instructions cost no call.
 */
function findLoops(body: Uint8Array, start: number): number[] {
  const found: number[] = [];
  const [loopOpcode] = loop;
  const { length } = body;
  for (let at = start; at < length;) {
    const opcode = body[at++] as number;
    if (opcode > lastOpcode) throw new Error(`the module has the unknown instruction ${opcode}`);
    let integers = integerCounts[opcode] as number;
    if (opcode === singleConstant) at += 4;
    else if (opcode === doubleConstant) at += 8;
    else if (opcode === branchTable) integers = readUnsigned(body, at).value + 2;
    // The last byte of an integer is the one without the highest bit.
    while (integers > 0 && at < length) if ((body[at++] as number) < 0x80) integers--;
    if (opcode === loopOpcode) found.push(at);
  }
  return found;
}

/** The number of integers that belong to an instruction (Core Specification, chapter 5.4). */
function integersAfter(opcode: number): number {
  const within = (first: number, last: number): boolean => opcode >= first && opcode <= last;
  // An indirect call, or a load or store.
  if (opcode === 0x11 || within(0x28, 0x3e)) return 2;
  // Blocks, branches, a call, variables, the size of the memory, and integer constants.
  const hasOne =
    within(0x02, 0x04) ||
    within(0x0c, 0x0d) ||
    opcode === 0x10 ||
    within(0x20, 0x24) ||
    within(0x3f, 0x42);
  return hasOne ? 1 : 0;
}

/** Code to add to a function of a module. It must leave the stack as it was. */
export interface Insertion {
  /** The index of the function. */
  readonly into: number;
  /**
   * Where the code runs: when the function is called, in each round of its loops from the one with
   * this index on, or after instructions that the function has exactly once.
   */
  readonly at: 'start' | { readonly loopsFrom: number } | { readonly after: readonly number[] };
  readonly code: readonly number[];
}

const headerBytes = 8;
const codeSection = 10;

/** Returns a module with code added to some of its functions. */
export function insertCode(
  module: Uint8Array,
  importedFunctions: number,
  insertions: readonly Insertion[],
): Uint8Array<ArrayBuffer> {
  for (let at = headerBytes; at < module.length;) {
    const size = readUnsigned(module, at + 1);
    const end = size.next + size.value;
    if (module[at] === codeSection) {
      const code = changeBodies(module.subarray(size.next, end), importedFunctions, insertions);
      return new Uint8Array(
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
  insertions: readonly Insertion[],
): Uint8Array {
  const count = readUnsigned(section, 0);
  const parts = [section.subarray(0, count.next)];
  const byFunction = new Map<number, Insertion[]>();
  for (const one of insertions) byFunction.getOrInsert(one.into, []).push(one);
  let at = count.next;
  for (let i = 0; i < count.value; i++) {
    const size = readUnsigned(section, at);
    const end = size.next + size.value;
    const own = byFunction.get(importedFunctions + i) ?? [];
    const body = changeBody(section.subarray(size.next, end), own);
    parts.push(Uint8Array.from(unsigned(body.length)), body);
    at = end;
  }
  return Buffer.concat(parts);
}

function changeBody(body: Uint8Array, insertions: readonly Insertion[]): Uint8Array {
  const places = insertions
    .flatMap(({ at, code }) => positionsOf(at, body).map((position) => ({ position, code })))
    .sort((a, b) => a.position - b.position);
  const parts: Uint8Array[] = [];
  let from = 0;
  for (const { position, code } of places) {
    parts.push(body.subarray(from, position), Uint8Array.from(code));
    from = position;
  }
  return Buffer.concat([...parts, body.subarray(from)]);
}

function positionsOf(at: Insertion['at'], body: Uint8Array): number[] {
  if (at === 'start') return [endOfLocals(body)];
  if ('loopsFrom' in at) return findLoops(body, endOfLocals(body)).slice(at.loopsFrom);
  return [onlyPositionOf(at.after, body) + at.after.length];
}

/** @throws Error unless the bytes have the pattern exactly once */
export function onlyPositionOf(pattern: readonly number[], bytes: Uint8Array): number {
  const all = Buffer.from(bytes);
  const wanted = Buffer.from(pattern);
  const position = all.indexOf(wanted);
  if (position !== -1 && position === all.lastIndexOf(wanted)) return position;
  throw new Error(`the module does not have the code ${wanted.toString('hex')} exactly once`);
}

/** Behind the declarations of local variables, which are pairs of a number and a type. */
function endOfLocals(body: Uint8Array): number {
  const groups = readUnsigned(body, 0);
  let at = groups.next;
  for (let i = 0; i < groups.value; i++) at = readUnsigned(body, at).next + 1;
  return at;
}
