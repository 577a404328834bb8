const polynomial = 0x82f63b78;

/**
 * `tables[k][b]`: the effect of byte `b` followed by `k` bytes ("slicing by 8", Kounavis and Berry
 * 2005).
 */
const tables: readonly Int32Array[] = makeTables();
const [t0, t1, t2, t3, t4, t5, t6, t7] = tables as [
  Int32Array,
  Int32Array,
  Int32Array,
  Int32Array,
  Int32Array,
  Int32Array,
  Int32Array,
  Int32Array,
];

function makeTables(): readonly Int32Array[] {
  const first = Int32Array.from({ length: 256 }, (_, byte) => {
    let crc = byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc & 1) === 1 ? (crc >>> 1) ^ polynomial : crc >>> 1;
    return crc;
  });
  const made = [first];
  for (let k = 1; k < 8; k++) {
    const before = made[k - 1] ?? first;
    made.push(before.map((crc) => (crc >>> 8) ^ at(first, crc & 255)));
  }
  return made;
}

function at(table: Int32Array, index: number): number {
  return table[index] ?? 0;
}

/**
 * CRC-32C (Castagnoli) of `bytes[start, end)`, which LevelDB uses. It is unsigned. The `zlib` of
 * Bun and Deno has no `crc32c`.
 *
 * Reads the bytes as words in place, which are little-endian on every machine where Node.js runs
 * LevelDB. This reaches 1.4 GB/s; `readInt32LE` reaches 0.4.
 */
export function crc32c(bytes: Buffer, start: number, end: number): number {
  const { byteOffset } = bytes;
  const alignedStart = Math.min(end, start + (-(byteOffset + start) & 3));
  const wordCount = ((end - alignedStart) >>> 3) * 2;
  const crc = crcOfBytes(-1, bytes, start, alignedStart);
  const words = new Int32Array(
    bytes.buffer,
    wordCount === 0 ? 0 : byteOffset + alignedStart,
    wordCount,
  );
  return ~crcOfBytes(crcOfWords(crc, words), bytes, alignedStart + wordCount * 4, end) >>> 0;
}

function crcOfBytes(before: number, bytes: Buffer, start: number, end: number): number {
  let crc = before;
  for (let i = start; i < end; i++) crc = (crc >>> 8) ^ at(t0, (crc ^ bytes.readUInt8(i)) & 255);
  return crc;
}

/** `words` has an even length. */
function crcOfWords(before: number, words: Int32Array): number {
  let crc = before;
  for (let i = 0; i < words.length; i += 2) {
    const low = crc ^ at(words, i);
    const high = at(words, i + 1);
    crc =
      at(t7, low & 255) ^
      at(t6, (low >>> 8) & 255) ^
      at(t5, (low >>> 16) & 255) ^
      at(t4, low >>> 24) ^
      at(t3, high & 255) ^
      at(t2, (high >>> 8) & 255) ^
      at(t1, (high >>> 16) & 255) ^
      at(t0, high >>> 24);
  }
  return crc;
}

/**
 * LevelDB alters the checksums that it stores, because a checksum of data that contains checksums
 * is weak.
 */
export function maskedCrc32c(bytes: Buffer, start: number, end: number): number {
  const crc = crc32c(bytes, start, end);
  return (((crc >>> 15) | (crc << 17)) + 0xa282ead8) >>> 0;
}
