// Vector queries and indexes, beside Redis's vector sets and faiss: npm run bench -- search.
import { join } from 'node:path';
import { namesOf } from '../../common/lists.ts';
import { runProgram } from '../common/program.ts';
import { Scorecard } from '../common/scorecard.ts';
import { Corpus, embeddedDocuments } from './corpus.ts';
import { redisWithGraph } from './graph.ts';
import { measureOutside, measureWaits } from './others.ts';
import { measureSize } from './sizes.ts';
import type { SearchProgram } from './sizes.ts';
import { measureWords } from './words.ts';

const parts = {
  prepare: (_, { options, directory, cleanup }) =>
    redisWithGraph(new Corpus(options.documents), join(directory, 'prepare'), cleanup),
  small: (card, tools) => measureSize(Math.round(0.3 * tools.options.documents), card, tools),
  medium: (card, tools) => measureSize(tools.options.documents, card, tools),
  words: measureWords,
  outside: measureOutside,
  waits: (card, tools) => measureWaits(1, card, tools),
  cluster: (card, tools) => measureWaits(3, card, tools),
  large: (card, tools) => measureSize(10 * tools.options.documents, card, tools),
} satisfies Record<string, (card: Scorecard, tools: SearchProgram) => Promise<unknown>>;

const definition = {
  command: 'bench -- search',
  summary:
    'Measures search with embeddings of the definitions of WordNet. It needs Python, Redis 8 and\n' +
    'the package wordnet-base. The first run downloads a model, and computes the embeddings and\n' +
    "Redis's graph in ~/.cache/kiwi-bench. The part `prepare` does only that.",
  numbers: {
    documents: [
      embeddedDocuments,
      1_000,
      embeddedDocuments,
      'documents; `small` has 0.3 times as many, and `large` ten times',
    ],
    rounds: [3, 1, 100, 'rounds of each comparison'],
    seconds: [1, 0.1, 60, 'duration of each run'],
  },
  lists: { parts: [namesOf(parts), 'what to measure', namesOf(parts).slice(1)] },
} as const;

await runProgram(definition, async (tools) => {
  const card = new Scorecard({ figure: 38, Kiwi: 10, other: 10, ratio: 6 });
  for (const part of tools.options.parts) await parts[part](card, tools);
  card.summarize();
});
