import { webAssembly } from '@kiwi/wasm';
import { errorWord, kernelsOn } from './kernels.ts';
import type { Kernels } from './kernels.ts';

const pageBytes = 65_536;

interface Memory {
  readonly buffer: ArrayBuffer;
  readonly kernels: Kernels;
}

/**
 * A WebAssembly memory. It never grows, because growing detaches a buffer, after which V8 checks
 * each access to every typed array of the process.
 */
export function ownMemory(bytes: number): Memory {
  const pages = Math.ceil(bytes / pageBytes);
  const memory = new webAssembly.Memory({ initial: pages, maximum: pages });
  return { buffer: memory.buffer, kernels: kernelsOn(memory) };
}

/** All plain memories share it. It holds nothing from one call to the next. */
let stage: Memory | undefined;

/**
 * An ordinary buffer, whose kernels work on a copy of what they read. A WebAssembly memory takes
 * gigabytes of addresses, so thousands of small fields would leave none for scripts.
 *
 * @param headerBytes all that the kernels use, except rows and blocks, lies below this address
 */
export function plainMemory(bytes: number, headerBytes: number): Memory {
  if (stage === undefined || stage.buffer.byteLength < bytes) stage = ownMemory(2 * bytes);
  const { kernels } = stage;
  const buffer = new ArrayBuffer(bytes);
  const own = new Int8Array(buffer);
  const staged = new Int8Array(stage.buffer);
  const show = (start: number, end: number): void => staged.set(own.subarray(start, end), start);
  const takeBack = (start: number, end: number): void =>
    own.set(staged.subarray(start, end), start);
  return {
    buffer,
    kernels: {
      compare(list, end, rows, near, query, width) {
        const offsets = new Int32Array(buffer, list, (end - list) / 4);
        let first = bytes;
        let last = 0;
        for (let at = 0; at < offsets.length; at++) {
          first = Math.min(first, offsets[at] as number);
          last = Math.max(last, offsets[at] as number);
        }
        show(0, headerBytes);
        show(rows + first, rows + last + width + 4 * (errorWord + 1));
        const nearEnd = kernels.compare(list, end, rows, near, query, width);
        takeBack(near, nearEnd);
        return nearEnd;
      },
      estimate(block, end, records, query, width) {
        show(0, headerBytes);
        show(block, end);
        const recordsEnd = kernels.estimate(block, end, records, query, width);
        takeBack(records, recordsEnd);
        return recordsEnd;
      },
    },
  };
}
