/**
 * A reply must equal the naive scan of one state of each folder, from between call and answer. The
 * folders that have stayed in one shard must have had their states at the same moment.
 */
import type { PlainReply } from '@kiwi/resp-protocol/testing';
import { replyOf, violationBy } from '../../clients/call.ts';
import type { Call } from '../../clients/call.ts';
import type { Stage } from '../../stage/stage.ts';
import type { Kind } from './documents.ts';
import type { Folder, State } from './folder.ts';
import type { Entry, Question } from './questions.ts';

/** A query that has taken long may have met more combinations. It is then not judged in full. */
const combinationsMax = 5_000;

export interface Answered {
  readonly kind: Kind;
  readonly question: Question;
  readonly call: Call;
}

interface Choice {
  /** Null if the folder has changed its shard, or its shard was asked twice. */
  readonly shard: number | null;
  readonly states: readonly State[];
}

export function judge(stage: Stage, folders: readonly Folder[], all: readonly Answered[]): void {
  for (const answered of all) {
    const versions = versionsOf(answered);
    for (const folder of folders.filter(({ keys }) => keys.some((key) => versions.has(key))))
      folder.seen(fitting(folder, answered), answered.call);
  }
  for (const answered of all) judgeOne(stage, folders, answered);
}

function versionsOf({ question, call }: Answered): ReadonlyMap<string, number> {
  return question.versionsIn?.(replyOf(call) as PlainReply[]) ?? new Map();
}

/** The states of the folder during the call that have the versions which the reply names. */
function fitting(folder: Folder, answered: Answered): State[] {
  const named = [...versionsOf(answered)].filter(([key]) => folder.keys.includes(key));
  return folder
    .statesDuring(answered.call)
    .filter(({ content }) => named.every(([key, one]) => content.get(key)?.version === one));
}

function judgeOne(stage: Stage, folders: readonly Folder[], answered: Answered): void {
  const { kind, question, call } = answered;
  const { slots } = stage.cluster;
  const choices = folders.map((folder): Choice => {
    const states = fitting(folder, answered);
    if (states.length === 0)
      throw violationBy('search', `${folder.keys.join()} had no such versions meanwhile`, call);
    // A process with an old table asks a shard again for the slots that it has taken since.
    const [shard = null, ...others] = slots.ownersOf(folder.keys, 0, call.endedMs);
    return { states, shard: others.length === 0 ? shard : null };
  });
  const answer = JSON.stringify(question.answerIn(replyOf(call) as PlainReply[]));
  const scanOf = (states: readonly State[]) => {
    const matches = states
      .flatMap(({ content }): Entry[] => [...content])
      .filter(([, document]) => document.kind === kind && question.matches(document))
      .sort(([a], [b]) => (a < b ? -1 : 1));
    return JSON.stringify(question.scan(matches));
  };
  let tried = 0;
  for (const states of combinationsOf(choices, [])) {
    if (scanOf(states) === answer) return stage.reached('a query equals a naive scan');
    if (++tried === combinationsMax) return stage.reached('a query has too many possible answers');
  }
  const newest = scanOf(choices.map(({ states }) => states.at(-1) as State));
  const what = `none of ${tried} states gives ${answer}. The newest gives ${newest}`;
  throw violationBy('search', what, call);
}

function* combinationsOf(choices: readonly Choice[], chosen: State[]): Generator<State[], void> {
  const choice = choices[chosen.length];
  if (choice === undefined) return yield chosen;
  const peers = chosen.filter(
    (_, i) => choice.shard !== null && choices[i]?.shard === choice.shard,
  );
  for (const state of choice.states) {
    const meets = (peer: State) => peer.fromMs <= state.untilMs && state.fromMs <= peer.untilMs;
    if (peers.every(meets)) yield* combinationsOf(choices, [...chosen, state]);
  }
}
