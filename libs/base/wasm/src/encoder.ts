/** Emits WebAssembly modules (WebAssembly Core Specification, chapter 5, "Binary Format"). */

/** The value types. All parameters and results here are `i32`. */
const i32 = 0x7f;
const v128 = 0x7b;

/** A function type: numbers of `i32` parameters and results. */
interface Signature {
  readonly parameters: number;
  readonly results: number;
}

export interface FunctionBody {
  readonly signature: Signature;
  /** Number of `i32` locals in addition to the parameters. */
  readonly locals: number;
  /** Number of `v128` locals, which follow the others. */
  readonly vectorLocals?: number;
  readonly code: readonly number[];
}

interface ImportedFunction {
  readonly module: string;
  readonly name: string;
  readonly signature: Signature;
}

export interface ModuleParts {
  /** Whether the module imports `env.memory`. */
  readonly importsMemory: boolean;
  readonly imports: readonly ImportedFunction[];
  readonly functions: readonly FunctionBody[];
  /** Names of exported functions, with their index: imports come first. */
  readonly exports: readonly (readonly [name: string, index: number])[];
}

/** An unsigned LEB128 integer. */
export function unsigned(value: number): number[] {
  const bytes: number[] = [];
  let rest = value;
  do {
    const low = rest & 0x7f;
    rest >>>= 7;
    bytes.push(rest === 0 ? low : low | 0x80);
  } while (rest !== 0);
  return bytes;
}

/** Reads an unsigned LEB128 integer. */
export function readUnsigned(bytes: Uint8Array, start: number): { value: number; next: number } {
  let value = 0;
  let at = start;
  for (let shift = 0; ; shift += 7) {
    const byte = bytes[at++] as number;
    value += (byte & 0x7f) * 2 ** shift;
    if (byte < 0x80) return { value, next: at };
  }
}

/** A signed LEB128 integer. */
export function signed(value: number): number[] {
  const bytes: number[] = [];
  let rest = value;
  for (;;) {
    const low = rest & 0x7f;
    rest >>= 7;
    const isLast = (rest === 0 && (low & 0x40) === 0) || (rest === -1 && (low & 0x40) !== 0);
    bytes.push(isLast ? low : low | 0x80);
    if (isLast) return bytes;
  }
}

const sections = { types: 1, imports: 2, functions: 3, exports: 7, code: 10 };
const functionKind = 0;
const memoryKind = 2;

function vector(items: readonly (readonly number[])[]): number[] {
  return [...unsigned(items.length), ...items.flat()];
}

function name(text: string): number[] {
  return vector([...text].map((character) => [character.charCodeAt(0)]));
}

function section(id: number, content: readonly number[]): number[] {
  return [id, ...unsigned(content.length), ...content];
}

function functionType({ parameters, results }: Signature): number[] {
  const types = (count: number): number[][] => Array.from({ length: count }, () => [i32]);
  return [0x60, ...vector(types(parameters)), ...vector(types(results))];
}

/** The bytes of a module. */
export function encodeModule(parts: ModuleParts): Uint8Array<ArrayBuffer> {
  const { imports, functions } = parts;
  // One type per function: a few repeated bytes instead of a lookup.
  const signatures = [...imports, ...functions.map((one) => one)].map((one) => one.signature);
  const importedMemory = parts.importsMemory
    ? [[...name('env'), ...name('memory'), memoryKind, 0, 0]]
    : [];
  const importedFunctions = imports.map((one, type) => [
    ...name(one.module),
    ...name(one.name),
    functionKind,
    ...unsigned(type),
  ]);
  const bodies = functions.map(({ locals, vectorLocals = 0, code }) => {
    const declared = [
      ...(locals === 0 ? [] : [[...unsigned(locals), i32]]),
      ...(vectorLocals === 0 ? [] : [[...unsigned(vectorLocals), v128]]),
    ];
    const body = [...vector(declared), ...code, 0x0b];
    return [...unsigned(body.length), ...body];
  });
  return Uint8Array.from([
    0x00,
    0x61,
    0x73,
    0x6d,
    0x01,
    0x00,
    0x00,
    0x00,
    ...section(sections.types, vector(signatures.map(functionType))),
    ...section(sections.imports, vector([...importedMemory, ...importedFunctions])),
    ...section(sections.functions, vector(functions.map((_, i) => unsigned(imports.length + i)))),
    ...section(
      sections.exports,
      vector(
        parts.exports.map(([text, index]) => [...name(text), functionKind, ...unsigned(index)]),
      ),
    ),
    ...section(sections.code, vector(bodies)),
  ]);
}
