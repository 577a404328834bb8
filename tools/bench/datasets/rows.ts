import { Dataset } from '../common/dataset.ts';
import { counters, hashes, leaderboards, queues, strings } from '../common/kinds.ts';

/** By name: what the keys are, and the data at full size. */
export const rows = {
  strings: ['strings of 100 bytes', new Dataset([strings(100), 10_000_000])],
  hashes: ['hashes of 10 fields', new Dataset([hashes(), 500_000])],
  burst: ['hashes of 10 fields, by redis-cli --pipe', new Dataset([hashes(), 400_000])],
  'many-hashes': ['hashes of 10 fields', new Dataset([hashes(), 5_000_000])],
  'long-strings': [
    'strings of 2,000 bytes with a TTL',
    new Dataset([strings(2_000, { expires: true }), 1_000_000]),
  ],
  mixed: [
    'sessions, counters, queues and leaderboards',
    new Dataset(
      [hashes({ expires: true }), 1_000_000],
      [counters, 1_000_000],
      [queues(50), 20_000],
      [leaderboards(500), 2_000],
    ),
  ],
} as const;
