/**
 * The polynomial of Jones, listed as "jones" in the catalogue of CRC-64s, in reflected form:
 * 0xad93d23594c935a9.
 */
const polynomialHigh = 0x95ac9329;
const polynomialLow = 0xac4bc9b5;

/**
 * The upper and lower half of the checksum of each byte, followed by 0, 1, 2 and 3 zeros. With
 * these, four bytes take one step.
 */
const tableHigh = new Uint32Array(4 * 256);
const tableLow = new Uint32Array(4 * 256);

for (let byte = 0; byte < 256; byte++) {
  let high = 0;
  let low = byte;
  for (let bit = 0; bit < 8; bit++) {
    const isOdd = (low & 1) === 1;
    low = (low >>> 1) | (high << 31);
    high >>>= 1;
    if (isOdd) {
      high ^= polynomialHigh;
      low ^= polynomialLow;
    }
  }
  tableHigh[byte] = high;
  tableLow[byte] = low;
}
for (let i = 256; i < 4 * 256; i++) {
  const high = tableHigh[i - 256] as number;
  const low = tableLow[i - 256] as number;
  tableHigh[i] = (high >>> 8) ^ (tableHigh[low & 0xff] as number);
  tableLow[i] = ((low >>> 8) | (high << 24)) ^ (tableLow[low & 0xff] as number);
}

/** CRC-64 as computed by Redis, for bytes that arrive in pieces. */
export class Crc64 {
  #high = 0;
  #low = 0;

  get value(): bigint {
    return (BigInt(this.#high >>> 0) << 32n) | BigInt(this.#low >>> 0);
  }

  add(bytes: Uint8Array, start = 0, end = bytes.length): void {
    let high = this.#high;
    let low = this.#low;
    let i = start;
    for (; i + 4 <= end; i += 4) {
      const a = (low ^ (bytes[i] as number)) & 0xff;
      const b = ((low >>> 8) ^ (bytes[i + 1] as number)) & 0xff;
      const c = ((low >>> 16) ^ (bytes[i + 2] as number)) & 0xff;
      const d = (low >>> 24) ^ (bytes[i + 3] as number);
      low =
        high ^
        (tableLow[768 + a] as number) ^
        (tableLow[512 + b] as number) ^
        (tableLow[256 + c] as number) ^
        (tableLow[d] as number);
      high =
        (tableHigh[768 + a] as number) ^
        (tableHigh[512 + b] as number) ^
        (tableHigh[256 + c] as number) ^
        (tableHigh[d] as number);
    }
    for (; i < end; i++) {
      const index = (low ^ (bytes[i] as number)) & 0xff;
      low = ((low >>> 8) | (high << 24)) ^ (tableLow[index] as number);
      high = (high >>> 8) ^ (tableHigh[index] as number);
    }
    this.#high = high;
    this.#low = low;
  }
}

/** The checksum of "123456789" is 0xe9c6d914c4b8d9ca. */
export function crc64(bytes: Uint8Array, end = bytes.length): bigint {
  const checksum = new Crc64();
  checksum.add(bytes, 0, end);
  return checksum.value;
}
