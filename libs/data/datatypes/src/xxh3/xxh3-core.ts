// The parts of XXH3 that its variants share, after the xxHash specification, with the seed 0.

export const prime32 = [0x9e3779b1n, 0x85ebca77n, 0xc2b2ae3dn] as const;
export const prime64 = [
  0x9e3779b185ebca87n,
  0xc2b2ae3d27d4eb4fn,
  0x165667b19e3779f9n,
  0x85ebca77c2b2ae63n,
  0x27d4eb2f165667c5n,
] as const;

export const secret = viewOf(
  Buffer.from(
    'b8fe6c3923a44bbe7c01812cf721ad1cded46de9839097db7240a4a4b7b3671f' +
      'cb79e64eccc0e578825ad07dccff7221b8084674f743248ee03590e6813a264c' +
      '3c2852bb91c300cb88d0658b1b532ea371644897a20df94e3819ef46a9deacd8' +
      'a8fa763fe39c343ff9dcbbc7c70b4f1d8a51e04bcdb45931c89f7ec9d9787364' +
      'eac5ac8334d3ebc3c581a0fffa1363eb170ddd51b7f0da49d316552629d4689e' +
      '2b16be587d47a1fc8ff8b8d17ad031ce45cb3a8f95160428afd7fbcabb4b407e',
    'hex',
  ),
);

const stripeBytes = 64;
const stripesPerBlock = 16;

export function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

export const u64 = (value: bigint): bigint => BigInt.asUintN(64, value);
export const read64 = (view: DataView, at: number): bigint => view.getBigUint64(at, true);
export const read32 = (view: DataView, at: number): bigint => BigInt(view.getUint32(at, true));

/** Multiplies two words, and folds the halves of the product into one. */
export function fold(a: bigint, b: bigint): bigint {
  const product = a * b;
  return u64(product) ^ (product >> 64n);
}

export function mix16(input: DataView, at: number, secretAt: number): bigint {
  return fold(
    read64(input, at) ^ read64(secret, secretAt),
    read64(input, at + 8) ^ read64(secret, secretAt + 8),
  );
}

export function avalanche(value: bigint): bigint {
  const mixed = u64((value ^ (value >> 37n)) * 0x165667919e3779f9n);
  return mixed ^ (mixed >> 32n);
}

/** The avalanche of XXH64, for inputs of up to three bytes. */
export function shortAvalanche(value: bigint): bigint {
  let mixed = u64((value ^ (value >> 33n)) * prime64[1]);
  mixed = u64((mixed ^ (mixed >> 29n)) * prime64[2]);
  return mixed ^ (mixed >> 32n);
}

/** The eight accumulators after an input of more than 240 bytes. */
export function accumulate(input: DataView): BigUint64Array {
  const [p1, p2, p3, p4, p5] = prime64;
  const lanes = BigUint64Array.of(prime32[2], p1, p2, p3, p4, prime32[1], p5, prime32[0]);
  const stripes = Math.floor((input.byteLength - 1) / stripeBytes);
  for (let stripe = 0; stripe < stripes; stripe++) {
    const inBlock = stripe % stripesPerBlock;
    addStripe(lanes, input, stripe * stripeBytes, 8 * inBlock);
    if (inBlock === stripesPerBlock - 1) scramble(lanes);
  }
  addStripe(lanes, input, input.byteLength - stripeBytes, 121);
  return lanes;
}

export function merge(lanes: BigUint64Array, secretAt: number, start: bigint): bigint {
  const keyed = (i: number) => (lanes[i] as bigint) ^ read64(secret, secretAt + 8 * i);
  let sum = start;
  for (let i = 0; i < lanes.length; i += 2) sum += fold(keyed(i), keyed(i + 1));
  return avalanche(u64(sum));
}

/** V8 computes this in machine words, because every result is cut to 64 bits. */
function addStripe(lanes: BigUint64Array, input: DataView, at: number, secretAt: number): void {
  for (let i = 0; i < 8; i++) {
    const word = input.getBigUint64(at + 8 * i, true);
    const keyed = BigInt.asUintN(64, word ^ secret.getBigUint64(secretAt + 8 * i, true));
    lanes[i ^ 1] = BigInt.asUintN(64, (lanes[i ^ 1] as bigint) + word);
    lanes[i] = BigInt.asUintN(64, (lanes[i] as bigint) + (keyed & 0xffff_ffffn) * (keyed >> 32n));
  }
}

function scramble(lanes: BigUint64Array): void {
  for (const [i, lane] of lanes.entries()) {
    lanes[i] = (lane ^ (lane >> 47n) ^ read64(secret, 128 + 8 * i)) * prime32[0];
  }
}
