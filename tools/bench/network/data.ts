import { keyOf, laterValueOf, randomBelow } from '../common/commands.ts';

export const keys = Array.from({ length: 1_000 }, (_, n) => keyOf(n));

export const randomKey = () => keys[randomBelow(keys.length)];
export const randomValue = () => laterValueOf(randomBelow(keys.length), 100);
