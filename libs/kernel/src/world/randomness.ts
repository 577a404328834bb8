/** Randomness, as a node receives it. A simulation derives it from its seed. */
export interface Randomness {
  /** Uniform in [0, 1). It is fast, and not for secrets. */
  readonly next: () => number;
  /** Bytes for secrets, nonces and ids. */
  readonly bytes: (length: number) => Buffer;
}

/** The randomness of this process. `bytes` gives up to 65,536 at a time. */
export const realRandomness: Randomness = {
  next: () => Math.random(),
  bytes: (length) => crypto.getRandomValues(Buffer.alloc(length)),
};

/** A UUID of version 4. */
export function randomUuid(random: Pick<Randomness, 'bytes'>): string {
  const bytes = random.bytes(16);
  bytes.writeUInt8((bytes.readUInt8(6) & 0x0f) | 0x40, 6);
  bytes.writeUInt8((bytes.readUInt8(8) & 0x3f) | 0x80, 8);
  return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}
