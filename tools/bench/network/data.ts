import { times } from '../../common/lists.ts';
import { anyOf, keyOf, laterValueOf, randomBelow } from '../common/commands.ts';

export const keys = times(1_000, (n) => keyOf(n));

export const randomKey = () => anyOf(keys);
export const randomValue = () => laterValueOf(randomBelow(keys.length), 100);
