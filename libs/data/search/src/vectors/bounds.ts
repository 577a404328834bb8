import type { DistanceMetric } from '../definition/index-definition.ts';
import type { ByteCopy } from './byte-copy.ts';
import type { FarTest } from './kernels.ts';

/** More than the relative error of two floats, such as a squared norm or a rounded distance. */
const rounding = 2.5e-7;

/** What the copies of a query and a row say about the true distance of their vectors. */
export interface Bounds {
  /** The result of the last `measure`. */
  readonly lower: number;
  readonly upper: number;
  /** @param product that of the query's integers and the row's, times the row's scale */
  measure(product: number, norm: number, error: number): void;
  /** Says that the lower bound is above the limit, in the form that the kernel computes. */
  farTest(limit: number): FarTest;
}

export function boundsOf(metric: DistanceMetric, query: ByteCopy): Bounds {
  return metric === 'IP' ? new ProductBounds(query) : new DifferenceBounds(query, metric);
}

/** By Cauchy and Schwarz, the product is off by at most each error times the other length. */
class ProductBounds implements Bounds {
  lower = NaN;
  upper = NaN;
  readonly #query: ByteCopy;
  readonly #reach: number;

  constructor(query: ByteCopy) {
    this.#query = query;
    this.#reach = (query.norm + query.error) * (1 + 2 * rounding);
  }

  measure(product: number, norm: number, error: number): void {
    const distance = 1 - product * this.#query.scale;
    const margin = (norm + error) * this.#reach - norm * this.#query.norm + rounding;
    this.lower = distance - margin;
    this.upper = distance + margin;
  }

  farTest(limit: number): FarTest {
    const { scale, norm } = this.#query;
    return [-scale, 0, norm - this.#reach, 0, -this.#reach, limit - 1 + 2 * rounding];
  }
}

/** By the triangle inequality, the length of the difference is off by at most both errors. */
class DifferenceBounds implements Bounds {
  lower = NaN;
  upper = NaN;
  readonly #query: ByteCopy;
  /** The share of the squared difference that is the distance. */
  readonly #share: number;
  /** What a cosine loses by cancellation, or a float by underflow. */
  readonly #lost: number;

  constructor(query: ByteCopy, metric: DistanceMetric) {
    this.#query = query;
    this.#share = metric === 'COSINE' ? 0.5 : 1;
    this.#lost = metric === 'COSINE' ? 1e-10 : 1e-44;
  }

  measure(product: number, norm: number, error: number): void {
    const query = this.#query;
    const errors = error + query.error;
    const squares = norm * norm + query.norm * query.norm;
    const squared = squares - 2 * product * query.scale;
    const least = squared - rounding * squares;
    const near = least > errors * errors ? Math.sqrt(least) - errors : 0;
    const far = Math.sqrt(squared + rounding * squares) + errors;
    this.lower = near * near * this.#share * (1 - rounding) - this.#lost;
    this.upper = far * far * this.#share * (1 + rounding) + this.#lost;
  }

  /** It multiplies `least > (reach + error) ** 2` out, which needs no square root for a row. */
  farTest(limit: number): FarTest {
    const { scale, norm, error } = this.#query;
    const reach = Math.sqrt(((limit + this.#lost) / this.#share) * (1 + 2 * rounding)) + error;
    const kept = 1 - rounding;
    return [-2 * scale, kept, 0, -1, -2 * reach, reach * reach - kept * norm * norm];
  }
}
