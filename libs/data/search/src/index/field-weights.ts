import type { IndexDefinition } from '../definition/index-definition.ts';

/**
 * The weight of each text field by its position, rounded to 24 bits of the largest. Sums of such
 * weights are exact, so a frequency does not depend on the order in which postings are read.
 */
export function fieldWeightsOf({ fields }: IndexDefinition): Float64Array {
  const weights = Float64Array.from(fields, (field) => (field.type === 'TEXT' ? field.weight : 0));
  const largest = weights.reduce((a, b) => Math.max(a, b), 0);
  let unit = 1 / 0x1_0000_0000 / 0x1_0000_0000;
  while (unit * 0x100_0000 < largest) unit *= 2;
  return weights.map((weight) => Math.round(weight / unit) * unit);
}
