import { createHash } from 'node:crypto';

const nameLengthMax = 64;

/** A name may be any bytes. Its label is short, harmless in a terminal, and as distinct. */
export function labelOf(name: string): string {
  const label = name
    .slice(0, nameLengthMax + 1)
    .replace(/[^\w.:@/-]/g, (byte) => `%${Buffer.from(byte, 'latin1').toString('hex')}`);
  if (label.length <= nameLengthMax) return label;
  const digest = createHash('sha256').update(name, 'latin1').digest('hex').slice(0, 8);
  return `${label.slice(0, nameLengthMax - digest.length - 1)}~${digest}`;
}
