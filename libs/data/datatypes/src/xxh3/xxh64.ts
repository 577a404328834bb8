import {
  accumulate,
  avalanche,
  fold,
  merge,
  mix16,
  prime64,
  read32,
  read64,
  secret,
  shortAvalanche,
  u64,
  viewOf,
} from './xxh3-core.ts';

/** The 64-bit variant of XXH3. */
export function xxh64(bytes: Uint8Array): bigint {
  const input = viewOf(bytes);
  const { length } = bytes;
  if (length === 0) return shortAvalanche(flip(56));
  if (length <= 3) return upTo3(input, length);
  if (length <= 8) return upTo8(input, length);
  if (length <= 16) return upTo16(input, length);
  if (length <= 240) return upTo240(input, length);
  return merge(accumulate(input), 11, BigInt(length) * prime64[0]);
}

function flip(secretAt: number): bigint {
  return read64(secret, secretAt) ^ read64(secret, secretAt + 8);
}

function upTo3(input: DataView, length: number): bigint {
  const word = Buffer.of(
    input.getUint8(length - 1),
    length,
    input.getUint8(0),
    input.getUint8(length >> 1),
  );
  return shortAvalanche(BigInt(word.readUInt32LE()) ^ read32(secret, 0) ^ read32(secret, 4));
}

function upTo8(input: DataView, length: number): bigint {
  const factor = 0x9fb21c651e98df25n;
  const word = (read32(input, length - 4) | (read32(input, 0) << 32n)) ^ flip(8);
  const rotated = (bits: bigint) => u64(word << bits) | (word >> (64n - bits));
  let mixed = u64((word ^ rotated(49n) ^ rotated(24n)) * factor);
  mixed = u64((mixed ^ ((mixed >> 35n) + BigInt(length))) * factor);
  return mixed ^ (mixed >> 28n);
}

function upTo16(input: DataView, length: number): bigint {
  const low = read64(input, 0) ^ flip(24);
  const high = read64(input, length - 8) ^ flip(40);
  const reversedLow = input.getBigUint64(0) ^ secret.getBigUint64(24) ^ secret.getBigUint64(32);
  return avalanche(u64(BigInt(length) + reversedLow + high + fold(low, high)));
}

function upTo240(input: DataView, length: number): bigint {
  let sum = BigInt(length) * prime64[0];
  if (length <= 128) {
    for (let i = (length - 1) >> 5; i >= 0; i--) {
      sum += mix16(input, 16 * i, 32 * i) + mix16(input, length - 16 * (i + 1), 32 * i + 16);
    }
    return avalanche(u64(sum));
  }
  for (let at = 0; at < 128; at += 16) sum += mix16(input, at, at);
  sum = avalanche(u64(sum));
  for (let at = 128; at + 16 <= length; at += 16) sum += mix16(input, at, at - 125);
  return avalanche(u64(sum + mix16(input, length - 16, 119)));
}
