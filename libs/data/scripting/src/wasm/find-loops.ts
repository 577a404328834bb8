import { readUnsigned } from './encoder.ts';
import { loop } from './instructions.ts';

const branchTable = 0x0e;
const [singleConstant, doubleConstant] = [0x43, 0x44];
const lastOpcode = 0xc4;

const integerCounts = Uint8Array.from({ length: lastOpcode + 1 }, (_, code) => integersAfter(code));

/**
 * The positions at which the bodies of a function's loops begin. Its code begins at `start`. This
 * runs in V8's interpreter while the first script waits, so most instructions cost no call.
 */
export function findLoops(body: Uint8Array, start: number): number[] {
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
