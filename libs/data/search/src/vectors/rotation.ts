import { webAssembly } from '@kiwi/wasm';
import { dimensionsMax } from '../limits.ts';
import { rotationKernelsOn } from './rotation-kernels.ts';
import type { RotationKernels } from './rotation-kernels.ts';

/** A vector without the centre, rotated. The next use of any rotation overwrites its arrays. */
export interface Rest {
  readonly numbers: Float32Array;
  /** A bit for each number, which is set if that is positive. */
  readonly signs: Int8Array;
  readonly squares: number;
  readonly magnitudes: number;
  /** The product with the centre, before the rotation. */
  readonly alongCentre: number;
}

const rounds = 3;

/** The addresses in the workspace. The constants are the centre, and the factors of each round. */
const sumsAt = 0;
const signsAt = sumsAt + 48;
const numbersAt = signsAt + dimensionsMax / 8;
const constantsAt = numbersAt + 4 * dimensionsMax;
const workspaceBytes = constantsAt + 4 * (1 + rounds) * dimensionsMax;

/** The one WebAssembly memory in which all rotations work. */
class Workspace {
  readonly kernels: RotationKernels;
  readonly floats: Float32Array;
  constants: Float32Array | null = null;

  constructor() {
    const pages = Math.ceil(workspaceBytes / 65_536);
    const memory = new webAssembly.Memory({ initial: pages, maximum: pages });
    this.kernels = rotationKernelsOn(memory);
    this.floats = new Float32Array(memory.buffer);
  }

  /** Adds up one of the sums that the kernels have written. */
  sum(index: number): number {
    let sum = 0;
    for (let lane = 0; lane < 4; lane++)
      sum += this.floats[sumsAt / 4 + 4 * index + lane] as number;
    return sum;
  }
}

let shared: Workspace | undefined;

/**
 * A fixed rotation around a centre that looks random, and so spreads a vector evenly over its
 * dimensions. Each round flips signs and transforms as many dimensions as a power of two allows,
 * from either end in turn. Replies depend on it, so members agree only while it stays as it is.
 */
export class Rotation {
  readonly #workspace = (shared ??= new Workspace());
  readonly #constants: Float32Array;
  readonly #numbers: Float32Array;
  readonly #signs: Int8Array;
  /** The dimensions that one round transforms. */
  readonly #length: number;

  /** @param centre it has the padded number of dimensions */
  constructor(centre: Float64Array) {
    const width = centre.length;
    const length = (this.#length = 1 << (31 - Math.clz32(width)));
    const { buffer } = this.#workspace.floats;
    this.#numbers = new Float32Array(buffer, numbersAt, width);
    this.#signs = new Int8Array(buffer, signsAt, width / 8);
    this.#constants = new Float32Array(width + rounds * length);
    this.#constants.set(centre);
    for (let at = width, state = 0x9e37_79b9 | 0; at < this.#constants.length; at++) {
      state ^= state << 13;
      state ^= state >>> 17;
      state ^= state << 5;
      this.#constants[at] = (state < 0 ? -1 : 1) / Math.sqrt(length);
    }
  }

  /** The rest of the vector that these integers times the scale give. They are padded. */
  restOf(integers: Int8Array | Int16Array, scale: number): Rest {
    const workspace = this.#workspace;
    const { kernels, floats } = workspace;
    const numbers = this.#numbers;
    const end = numbersAt + numbers.byteLength;
    const bytes = 4 * this.#length;
    if (workspace.constants !== this.#constants) floats.set(this.#constants, constantsAt / 4);
    workspace.constants = this.#constants;
    numbers.set(integers);
    floats[sumsAt / 4] = scale;
    kernels.subtract(numbersAt, end, constantsAt, sumsAt);
    for (let round = 0; round < rounds; round++) {
      const start = round % 2 === 0 ? numbersAt : end - bytes;
      kernels.transform(start, start + bytes, constantsAt + numbers.byteLength + round * bytes);
    }
    kernels.signs(numbersAt, end, signsAt, sumsAt + 32);
    return {
      numbers,
      signs: this.#signs,
      squares: workspace.sum(0),
      alongCentre: workspace.sum(1),
      magnitudes: workspace.sum(2),
    };
  }
}
