// All members must choose the same sizes. JavaScript defines the results of + - * / exactly, but
// not those of Math.log and Math.pow, so this file uses neither.
import { bloomBytesMax, bloomErrorRate, isWithinBloomLimits } from './bloom-layout.ts';
import type { BloomLayer, BloomLayout } from './bloom-layout.ts';

/** ln 2 and its square, as Redis rounds them. It checks the figures of a filter with these. */
const ln2 = 0.693147180559945;
const ln2Squared = 0.480453013918201;

/** Redis treats a higher rate as this one. */
const errorRateMax = 0.25;
const errorRateMin = 1e-300;
const wordBits = 64;

/**
 * The shares of the requested rate: one for the first layer, and one for all others together. The
 * rest is a margin for chance.
 */
const firstShare = 0.75;
const laterShare = 0.2;

/** A layer is enlarged up to this size, or up to twice its textbook size. */
const enlargedBitsMax = 2 ** 25;

/** The layout of a new filter. Null if it would be too large. */
export function newBloomLayout(
  capacity: number,
  errorRate: number,
  expansion: number,
): BloomLayout | null {
  const rate = Math.min(errorRate, errorRateMax);
  const layer = layerFor(capacity, expansion === 0 ? rate : rate / 2, firstShare * rate);
  return layer !== null && isWithinBloomLimits([layer]) ? { expansion, layers: [layer] } : null;
}

/** The layer that a filter gets when its last is full. Null if it cannot have another. */
export function nextBloomLayer(layout: BloomLayout): BloomLayer | null {
  const { expansion, layers } = layout;
  if (expansion === 0) return null;
  const last = layers.at(-1) as BloomLayer;
  // The sum of 1 / (i * (i + 1)) never reaches 1. Unlike halves, it keeps late layers small.
  const share = laterShare / (layers.length * (layers.length + 1));
  const allowed = share * Math.min(bloomErrorRate(layout), errorRateMax);
  const layer = layerFor(last.capacity * expansion, Math.max(last.errorRate / 2, allowed), allowed);
  return layer !== null && isWithinBloomLimits([...layers, layer]) ? layer : null;
}

/** Begins with the textbook size for `nominalRate`, and adds bits until `allowedRate` holds. */
function layerFor(capacity: number, nominalRate: number, allowedRate: number): BloomLayer | null {
  const errorRate = Math.max(nominalRate, errorRateMin);
  const bitsPerItem = -logarithm(errorRate) / ln2Squared;
  const hashes = Math.ceil(ln2 * bitsPerItem);
  let bits = inWholeWords(Math.floor(capacity * bitsPerItem));
  if (bits > 8 * bloomBytesMax) return null;
  const bitsMax = Math.max(enlargedBitsMax, 2 * bits);
  while (bits < bitsMax && rateWhenFull(capacity, bits, hashes) > allowedRate) {
    bits = Math.min(bitsMax, inWholeWords(bits + bits / 32));
  }
  return { capacity, count: 0, bytes: bits / 8, hashes, errorRate, bitsPerItem };
}

/**
 * An upper estimate of the rate of false positives. The textbook knows only the first term. But an
 * item's bits lie at equal distances, which adds two more. They dominate in small layers.
 */
function rateWhenFull(capacity: number, bits: number, hashes: number): number {
  const clear = power(1 - 1 / bits, hashes * capacity);
  const set = 1 - clear;
  const independent = power(set, hashes);
  // Some distances lead back to the first bit after a few steps.
  const shortCycle = set / (clear * clear * bits);
  // An item with the distance of an added one may share most of its bits.
  const overlap = (4 * capacity * (1 + set)) / (clear * bits * bits);
  return independent + shortCycle + overlap;
}

function inWholeWords(bits: number): number {
  return wordBits * Math.max(1, Math.ceil(bits / wordBits));
}

/** A power with a whole exponent. */
function power(base: number, exponent: number): number {
  let result = 1;
  for (let rest = exponent, square = base; rest > 0; rest = Math.floor(rest / 2)) {
    if (rest % 2 === 1) result *= square;
    square *= square;
  }
  return result;
}

/** The natural logarithm of a number between 0 and 1, by the series of 2 artanh. */
function logarithm(value: number): number {
  let doublings = 0;
  let scaled = value;
  for (; scaled < Math.SQRT1_2; scaled *= 2) doublings++;
  const ratio = (scaled - 1) / (scaled + 1);
  let series = 0;
  for (let odd = 25; odd > 0; odd -= 2) series = series * ratio * ratio + 1 / odd;
  return 2 * ratio * series - doublings * Math.LN2;
}
