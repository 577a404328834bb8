import {
  accumulate,
  avalanche,
  merge,
  mix16,
  prime32,
  prime64,
  read32,
  read64,
  secret,
  shortAvalanche,
  u64,
  viewOf,
} from './xxh3-core.ts';

/** The two halves of a hash of 128 bits. */
export interface Hash128 {
  readonly low: bigint;
  readonly high: bigint;
}

/** The 128-bit variant of XXH3. */
export function xxh128(bytes: Uint8Array): Hash128 {
  const input = viewOf(bytes);
  const { length } = bytes;
  if (length === 0) return { low: shortAvalanche(flip(64)), high: shortAvalanche(flip(80)) };
  if (length <= 3) return upTo3(input, length);
  if (length <= 8) return upTo8(input, length);
  if (length <= 16) return upTo16(input, length);
  if (length <= 240) return upTo240(input, length);
  const lanes = accumulate(input);
  return {
    low: merge(lanes, 11, BigInt(length) * prime64[0]),
    high: merge(lanes, 117, ~(BigInt(length) * prime64[1])),
  };
}

function flip(secretAt: number): bigint {
  return read64(secret, secretAt) ^ read64(secret, secretAt + 8);
}

function upTo3(input: DataView, length: number): Hash128 {
  const word = Buffer.of(
    input.getUint8(length - 1),
    length,
    input.getUint8(0),
    input.getUint8(length >> 1),
  );
  const swapped = word.readUInt32BE();
  const rotated = ((swapped << 13) | (swapped >>> 19)) >>> 0;
  return {
    low: shortAvalanche(BigInt(word.readUInt32LE()) ^ read32(secret, 0) ^ read32(secret, 4)),
    high: shortAvalanche(BigInt(rotated) ^ read32(secret, 8) ^ read32(secret, 12)),
  };
}

function upTo8(input: DataView, length: number): Hash128 {
  const word = read32(input, 0) | (read32(input, length - 4) << 32n);
  const product = (word ^ flip(16)) * (prime64[0] + BigInt(4 * length));
  const high = u64((product >> 64n) + (product << 1n));
  let low = u64(product) ^ (high >> 3n);
  low = u64((low ^ (low >> 35n)) * 0x9fb21c651e98df25n);
  return { low: low ^ (low >> 28n), high: avalanche(high) };
}

function upTo16(input: DataView, length: number): Hash128 {
  const last = read64(input, length - 8);
  const first = (read64(input, 0) ^ last ^ flip(32)) * prime64[0];
  const keyed = last ^ flip(48);
  const high = u64((first >> 64n) + keyed + (keyed & 0xffff_ffffn) * (prime32[1] - 1n));
  const low = u64(first + (BigInt(length - 1) << 54n)) ^ reversed(high);
  const second = low * prime64[1];
  return { low: avalanche(u64(second)), high: avalanche(u64((second >> 64n) + high * prime64[1])) };
}

function upTo240(input: DataView, length: number): Hash128 {
  let low = u64(BigInt(length) * prime64[0]);
  let high = 0n;
  const sumAt = (at: number) => read64(input, at) + read64(input, at + 8);
  const mix32 = (first: number, second: number, secretAt: number) => {
    low = u64((low + mix16(input, first, secretAt)) ^ sumAt(second));
    high = u64((high + mix16(input, second, secretAt + 16)) ^ sumAt(first));
  };
  if (length <= 128) {
    for (let i = (length - 1) >> 5; i >= 0; i--) mix32(16 * i, length - 16 * (i + 1), 32 * i);
  } else {
    for (let at = 0; at < 128; at += 32) mix32(at, at + 16, at);
    low = avalanche(low);
    high = avalanche(high);
    for (let at = 128; at + 32 <= length; at += 32) mix32(at, at + 16, at - 125);
    mix32(length - 16, length - 32, 103);
  }
  const weighted = low * prime64[0] + high * prime64[3] + BigInt(length) * prime64[1];
  return { low: avalanche(u64(low + high)), high: u64(-avalanche(u64(weighted))) };
}

/** The word with its bytes in the opposite order. */
function reversed(word: bigint): bigint {
  const view = new DataView(new ArrayBuffer(8));
  view.setBigUint64(0, word);
  return view.getBigUint64(0, true);
}
