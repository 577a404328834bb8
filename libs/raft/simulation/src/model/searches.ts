import type { Effort, Model, Property, Search } from './spin.ts';

type Macros = Model['macros'];

const tiny: Effort = { optimization: 0, memoryMegabytesMax: 1024, depthMax: 10_000, hashBits: 20 };
const short: Effort = { ...tiny, optimization: 1 };
const long: Effort = { ...tiny, optimization: 2, memoryMegabytesMax: 8192, hashBits: 26 };

/** `model/README.md` explains the bounds. */
function raft(bounds: Macros): Model {
  const cluster = { MEMBERS: 3, FOUNDERS: 3, SPARES: 1, LOSERS: 1, MOVERS: 0b111 };
  const steps = { WRITES: 0, CHANGES: 0, BOOTSTRAP_TERMS: 99 };
  return { file: 'raft.pml', macros: { ...cluster, ...steps, ...bounds } };
}
const bootstrap = (macros: Macros): Model => ({ file: 'bootstrap.pml', macros });
const copies = (macros: Macros): Model => ({ file: 'copies.pml', macros });

function holds(name: string, effort: Effort, model: Model): Search {
  return { ...model, name, expected: null, effort };
}

/** The macro of a mutant is its name in capitals. */
function mutant(name: string, expected: Property, { file, macros }: Model): Search {
  const macro = name.toUpperCase().replaceAll('-', '_');
  // A second bootstrap loses entries under any rules, so it must not be what shows a mutant.
  const own = { [macro]: 1, BOOTSTRAP_TERMS: 1 };
  return { name, expected, effort: tiny, file, macros: { ...macros, ...own } };
}

const change = { CHANGES: 1, BOOTSTRAP_TERMS: 1 };
/** Member 0 is demoted, gets its spare recorded, and is promoted. That takes six entries. */
const rebuild = { CHANGES: 2, MOVERS: 0b1, BOOTSTRAP_TERMS: 1 };
/** The leader rebuilds member 0 only once its spare has caught up. */
const replacement = { ...rebuild, REPLACING: 1 };
const twoLosers = { SPARES: 2, LOSERS: 2, BOOTSTRAP_TERMS: 1 };
/** The learner is promoted, member 0 is demoted, or both at once. */
const learner = { MEMBERS: 4, SPARES: 0, CHANGES: 1, MOVERS: 0b1001, BOOTSTRAP_TERMS: 1 };

export const smallSearches: readonly Search[] = [
  holds('elections', short, raft({ TERMS: 3, ENTRIES: 4, WRITES: 1 })),
  holds('change', short, raft({ ...change, TERMS: 2, ENTRIES: 4, WRITES: 1 })),
  holds('rebuild', short, raft({ ...rebuild, TERMS: 2, ENTRIES: 6 })),
  holds('replacement', tiny, raft({ ...replacement, TERMS: 2, ENTRIES: 3, WRITES: 1 })),
  holds('two-losers', short, raft({ ...twoLosers, TERMS: 2, ENTRIES: 3, WRITES: 1 })),
  holds('learner', short, raft({ ...learner, TERMS: 1, ENTRIES: 4, WRITES: 1 })),
  holds('upgrade', tiny, raft({ UPGRADED: 1, TERMS: 2, ENTRIES: 3, WRITES: 1 })),
  holds('bootstrap', short, bootstrap({ TERMS: 3, LOSSES: 2 })),
  holds('copies', short, copies({ TERMS: 3, ENTRIES: 3, ROLLBACKS: 1 })),
];

export const largeSearches: readonly Search[] = [
  holds('elections', long, raft({ TERMS: 3, ENTRIES: 5, WRITES: 2 })),
  holds('change', long, raft({ ...change, TERMS: 3, ENTRIES: 5, WRITES: 1 })),
  holds('rebuild', long, raft({ ...rebuild, TERMS: 2, ENTRIES: 8, WRITES: 1 })),
  holds('lost-again', long, raft({ ...rebuild, SPARES: 2, TERMS: 2, ENTRIES: 7 })),
  holds('replacement', long, raft({ ...replacement, TERMS: 2, ENTRIES: 7, WRITES: 1 })),
  holds('two-losers', long, raft({ ...twoLosers, TERMS: 3, ENTRIES: 5, WRITES: 2 })),
  holds('learner', long, raft({ ...learner, TERMS: 2, ENTRIES: 5, WRITES: 1 })),
  holds('upgrade', long, raft({ UPGRADED: 1, TERMS: 3, ENTRIES: 5, WRITES: 1 })),
  holds('bootstrap', long, bootstrap({ TERMS: 4, LOSSES: 2 })),
  holds('copies', long, copies({ TERMS: 4, ENTRIES: 4, ROLLBACKS: 1 })),
  holds('two-copies', long, copies({ TERMS: 3, ENTRIES: 4, ROLLBACKS: 2 })),
];

const oneWrite = { TERMS: 1, ENTRIES: 2, WRITES: 1 };
const twoTerms = { TERMS: 2, ENTRIES: 4, WRITES: 2, SPARES: 0 };
const voters = (count: number) => raft({ ...oneWrite, MEMBERS: count, FOUNDERS: count, SPARES: 0 });
const promotion = raft({ ...oneWrite, ENTRIES: 3, FOUNDERS: 2, SPARES: 0, CHANGES: 1 });
const oneCopy = copies({ TERMS: 2, ENTRIES: 2, ROLLBACKS: 1 });
const threeEntries = (TERMS: number) => copies({ TERMS, ENTRIES: 3, ROLLBACKS: 1 });

/** Each has about the smallest bounds that show it. */
export const mutantSearches: readonly Search[] = [
  mutant('no-record', 'noEntryLost', raft(oneWrite)),
  mutant('unrecorded-founder-counts', 'noEntryLost', raft(oneWrite)),
  mutant('record-is-not-first', 'noEntryLost', raft({ TERMS: 1, ENTRIES: 2 })),
  mutant('replaced-without-demotion', 'noEntryLost', raft({ TERMS: 1, ENTRIES: 2 })),
  mutant('new-directory-counts-itself', 'noEntryLost', raft(oneWrite)),
  mutant('new-directory-takes-an-offer', 'noEntryLost', raft(oneWrite)),
  mutant('new-directory-confirms-a-read', 'noStaleRead', raft(oneWrite)),
  mutant(
    'heartbeat-commits-an-unverified-log',
    'noEntryLost',
    raft({ TERMS: 2, ENTRIES: 3, WRITES: 1 }),
  ),

  mutant('votes-again-for-the-same-id', 'oneLeaderPerTerm', bootstrap({ TERMS: 1, LOSSES: 1 })),
  mutant(
    'answer-reaches-the-next-directory',
    'oneLeaderPerTerm',
    bootstrap({ TERMS: 1, LOSSES: 1 }),
  ),
  mutant('vote-without-its-pre-vote', 'noEntryLost', bootstrap({ TERMS: 2, LOSSES: 2 })),
  mutant('majority-bootstraps', 'noEntryLost', bootstrap({ TERMS: 2, LOSSES: 1 })),

  mutant(
    'demoted-before-catch-up',
    'majorityCanElect',
    raft({ ...replacement, TERMS: 1, ENTRIES: 2 }),
  ),

  mutant('full-sync-is-not-checked', 'committedLogKept', threeEntries(2)),
  mutant('read-index-is-not-checked', 'readOfOneHistory', oneCopy),
  mutant('greeting-tells-nothing', 'noKnownCopyElected', oneCopy),
  mutant('old-copy-check-comes-first', 'committedLogKept', threeEntries(2)),
  mutant('terms-without-ids', 'committedLogKept', oneCopy),
  mutant('gap-in-a-list-is-ignored', 'committedLogKept', threeEntries(3)),
  mutant('deposed-leader-is-compared', 'noFalseAlarm', oneCopy),
  // These two are the known windows of the rules.
  mutant('record-is-late', 'committedLogKept', oneCopy),
  mutant('twins-meet-early', 'committedLogKept', oneCopy),

  mutant('offer-before-the-leader-has-synced', 'noEntryLost', raft(oneWrite)),
  mutant('offer-among-four-voters', 'commitOnAQuorum', voters(4)),
  mutant('offer-among-five-voters', 'noEntryLost', voters(5)),
  mutant('offer-to-a-learner', 'noEntryLost', raft({ ...oneWrite, MEMBERS: 4, SPARES: 0 })),
  mutant('offer-during-a-membership-change', 'commitOnAQuorum', promotion),
  mutant('offer-taken-before-the-follower-has-synced', 'noEntryLost', raft(oneWrite)),
  mutant('offer-of-an-earlier-leader-taken', 'noEntryLost', raft(twoTerms)),
  mutant('offer-commits-an-entry-of-another-term', 'noEntryLost', raft(twoTerms)),
  mutant('offer-missed-by-reads', 'noStaleRead', raft(oneWrite)),
];
