import { xxh128 } from '@kiwi/datatypes';

/**
 * The name that IDMPAUTO gives a message: 16 bytes that depend on its fields and values, but not on
 * their order. It equals Redis's, so that a producer's retry is recognised after a migration.
 * @param from the position of the first field
 */
export function messageNameOf(args: readonly string[], from: number): string {
  const sum = { low: 0n, high: 0n };
  const parity = { low: 0n, high: 0n };
  for (let i = from; i < args.length; i += 2) {
    const { low, high } = xxh128(pairBytes(args[i] as string, args[i + 1] as string));
    sum.low += low;
    sum.high += high;
    parity.low ^= low;
    parity.high ^= high;
  }
  const name = Buffer.alloc(16);
  name.writeBigUInt64LE(mixed(sum.low, parity.high), 0);
  name.writeBigUInt64LE(mixed(sum.high, parity.low), 8);
  return name.toString('latin1');
}

/** The field's length stands between the field and its value. */
function pairBytes(field: string, value: string): Buffer {
  const bytes = Buffer.alloc(field.length + 8 + value.length);
  bytes.write(field, 'latin1');
  bytes.writeUInt32LE(field.length, field.length);
  bytes.write(value, field.length + 8, 'latin1');
  return bytes;
}

function mixed(sum: bigint, parity: bigint): bigint {
  return BigInt.asUintN(64, sum ^ ((parity << 1n) | (parity >> 63n)));
}
