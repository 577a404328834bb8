/** Memory that is used again for each piece of work, and grows to fit the largest. */
export class ScratchBuffer {
  #bytes = Buffer.alloc(0);

  /** The result is valid until the next call. */
  take(bytes: number): Buffer {
    // The margin keeps pieces of slowly rising size from allocating each time.
    if (this.#bytes.length < bytes) this.#bytes = Buffer.allocUnsafeSlow(bytes + (bytes >>> 2));
    return this.#bytes.subarray(0, bytes);
  }
}
