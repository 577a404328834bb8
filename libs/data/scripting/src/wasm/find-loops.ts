import { readUnsigned } from './encoder.ts';
import { loop } from './instructions.ts';

const branchTable = 0x0e;
const [singleConstant, doubleConstant] = [0x43, 0x44];
const lastOpcode = 0xc4;

/** The positions at which the bodies of a function's loops begin. Its code begins at `start`. */
export function findLoops(body: Uint8Array, start: number): number[] {
  const found: number[] = [];
  for (let at = start; at < body.length;) {
    const isLoop = body[at] === loop[0];
    at = endOfInstruction(body, at);
    if (isLoop) found.push(at);
  }
  return found;
}

function endOfInstruction(body: Uint8Array, start: number): number {
  const opcode = body[start] as number;
  if (opcode > lastOpcode) throw new Error(`the module has the unknown instruction ${opcode}`);
  if (opcode === singleConstant) return start + 5;
  if (opcode === doubleConstant) return start + 9;
  let at = start + 1;
  const count = opcode === branchTable ? readUnsigned(body, at).value + 2 : integersAfter(opcode);
  for (let i = 0; i < count; i++) at = readUnsigned(body, at).next;
  return at;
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
