import type { Choice } from './choice.ts';
import type { Grammar } from './grammar.ts';

function element(pick: Choice): string {
  return pick.chance(0.3) ? pick.value() : `element:${pick.below(2000)}`;
}

/** Some elements, sometimes enough to make the encoding dense. */
function elements(pick: Choice): string[] {
  if (pick.chance(0.1)) return [];
  const count = pick.chance(0.1) ? 400 : 5;
  return Array.from({ length: count }, () => element(pick));
}

export const hyperloglogGrammar: Grammar = {
  group: 'hyperloglog',
  commands: {
    pfadd: (pick) => [pick.key(), ...elements(pick)],
    // At least two keys even when one argument is dropped, because Redis stores the count of a
    // single key.
    pfcount: (pick) => [pick.key(), pick.key(), ...pick.several(2, () => [pick.key()])],
    pfmerge: (pick) => pick.several(4, () => [pick.key()]),
    pfdebug: (pick) => [
      pick.of('DECODE', 'encoding', 'ENCODING', 'TODENSE', 'GETREG', 'nosuch'),
      pick.key(),
    ],
  },
  state: (key) => [['GET', key]],
};
