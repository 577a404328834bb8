/** One bit array of a filter. A scaling filter gets a further one when its last is full. */
export interface BloomLayer {
  readonly capacity: number;
  /** The number of items that were added to this layer. */
  readonly count: number;
  readonly bytes: number;
  /** The number of bits that an item sets. */
  readonly hashes: number;
  /** The rate from which `bitsPerItem` and `hashes` follow. Redis stores all three. */
  readonly errorRate: number;
  readonly bitsPerItem: number;
}

/** All of a filter except its bits. */
export interface BloomLayout {
  /** The capacity of a layer divided by that of the one before. 0: the filter does not scale. */
  readonly expansion: number;
  /** At least one layer, the oldest first. */
  readonly layers: readonly BloomLayer[];
}

/** With this many bytes in all layers, the reply of DUMP still fits into a string. */
export const bloomBytesMax = 500_000_000;
export const bloomLayersMax = 1024;
/** The hashes of all layers limit the work for one item. */
const hashesMax = 65_536;
/** Sums of counts stay exact. */
const countMax = 2 ** 42;

/** The sum of a figure over all layers. */
export function bloomTotal(
  layers: readonly BloomLayer[],
  figure: 'capacity' | 'count' | 'bytes' | 'hashes',
): number {
  return layers.reduce((sum, layer) => sum + layer[figure], 0);
}

/** The rate of false positives that the creator of a filter asked for. */
export function bloomErrorRate({ expansion, layers }: BloomLayout): number {
  return (layers[0] as BloomLayer).errorRate * (expansion === 0 ? 1 : 2);
}

export function isWithinBloomLimits(layers: readonly BloomLayer[]): boolean {
  return (
    layers.length <= bloomLayersMax &&
    bloomTotal(layers, 'bytes') <= bloomBytesMax &&
    bloomTotal(layers, 'hashes') <= hashesMax
  );
}

/** Throws a RangeError unless a filter can have this layout, which may come from anywhere. */
export function checkBloomLayout({ expansion, layers }: BloomLayout): void {
  const isSound = (layer: BloomLayer) =>
    Math.min(layer.capacity, layer.bytes, layer.hashes) >= 1 &&
    layer.capacity <= countMax / 4 &&
    layer.count <= countMax &&
    layer.errorRate > 0 &&
    layer.errorRate < 1 &&
    layer.bitsPerItem > 0 &&
    layer.bitsPerItem < Infinity;
  const hasLayers = expansion === 0 ? layers.length === 1 : layers.length > 0;
  if (!hasLayers || expansion >= 2 ** 32 || !layers.every(isSound)) {
    throw new RangeError('a Bloom filter has impossible figures');
  }
  if (!isWithinBloomLimits(layers)) throw new RangeError('a Bloom filter is too large');
}
