import type { SeededRandom } from '@kiwi/kernel/testing';
import type { Operation } from './operation.ts';
import { transaction } from './operation.ts';
import { hashRecipes } from './types/hash-model.ts';
import { flushRecipe, keyRecipes } from './types/key-model.ts';
import { listRecipes } from './types/list-model.ts';
import type { OperationSource, Recipe } from './operation-source.ts';
import { drawRecipes, setRecipes } from './types/set-model.ts';
import { sortedSetRecipes } from './types/sorted-set-model.ts';
import { streamRecipes } from './types/stream-model.ts';
import { stringRecipes } from './types/string-model.ts';

const transactionShare = 0.03;

const single: readonly Recipe[] = [
  ...stringRecipes,
  ...hashRecipes,
  ...listRecipes,
  ...setRecipes,
  ...sortedSetRecipes,
  ...streamRecipes,
  ...keyRecipes,
];

/** The operations for groups that share their database, and for those with their own. */
const shared: readonly Recipe[] = withTransactions(single);
const alone: readonly Recipe[] = withTransactions([...single, flushRecipe]);
/** With shards, a transaction cannot contain FLUSHDB. */
const aloneWithShards: readonly Recipe[] = [...shared, flushRecipe];

/**
 * Draws an operation on the keys of a group. FLUSHDB is only included when the group has its own
 * database.
 */
export function drawOperation(
  source: OperationSource,
  dice: SeededRandom,
  ownsDatabase: boolean,
  isSharded: boolean,
): Operation {
  const withFlush = isSharded ? aloneWithShards : alone;
  return dice.weighted(ownsDatabase ? withFlush : shared).make(source, dice);
}

function withTransactions(recipes: readonly Recipe[]): readonly Recipe[] {
  const sum = recipes.reduce((total, { weight }) => total + weight, 0);
  const ofSeveral: Recipe = {
    weight: sum * transactionShare,
    make: (own, dice) => {
      const steps = Array.from({ length: dice.integer(1, 5) }, () =>
        dice.weighted(recipes).make(own, dice),
      );
      return transaction(steps, dice.chance(0.5) ? own.key(dice, 'string') : null);
    },
  };
  return [...recipes, ...drawRecipes, ofSeveral];
}
