import { expect, it } from '@jest/globals';
import { xxh128 } from './xxh128.ts';

// The lengths are at the limits of the algorithm's branches. libxxhash 0.8 computed the hashes.
it.each([
  [0, 0x99aa06d3014798d86001c324468d497fn],
  [1, 0x495b62073ef70ca44c5cca45d0f4811fn],
  [3, 0xde0de73b78221781d079cb72d5dc8fe3n],
  [4, 0x2ec1f0e0927bbd72a7f588a0488a2ce1n],
  [8, 0x86352c64c51053a4f169e0e241e43d88n],
  [9, 0x2da82c32992eb47cecaf34715ab252dbn],
  [16, 0x2ea9b26e0de3c1293ad9b09b55ff159dn],
  [17, 0xe98962a9feec88ce2aded60943cd42fcn],
  [33, 0x4c0b7c57bef56fe3f2d97aaed50d43b4n],
  [96, 0xd77cad3843de03e8b6f4f95c09890294n],
  [128, 0xc2dbaea325ed4288a4623912aab4c938n],
  [129, 0xeac1039c6fbf7b8cf316461ff6b978d7n],
  [160, 0x5bd6629d71507b190b87b6b2cb3aae70n],
  [240, 0x4536dcb050ba614460a06c4f31468cc3n],
  [241, 0xb4125661642a66f9246c5fe4ed1436a3n],
  [1024, 0x4b8b4d51d1b23ed30b662daec235d4can],
  [1025, 0x1c489c9ad8646bff13d178f3e2b48e9en],
  [5000, 0x0ccbfaee12026d3107a2c28e3218c663n],
])('hashes %i bytes as the reference does', (length, expected) => {
  const { low, high } = xxh128(Uint8Array.from({ length }, (_, i) => (i * 131 + 7) % 251));
  expect((high << 64n) | low).toBe(expected);
});
