import type { Reply } from '@kiwi/resp-protocol/testing';
import { followedRelease } from '@kiwi/redis-recording';
import type { Script, Subject } from '@kiwi/redis-recording';
import {
  decodeReply,
  itemsOf,
  pairsOf,
  ruleFor,
  sameDoubles,
  sameElements,
  sameReply,
} from './compare.ts';
import type { ComparisonRule } from './differences.ts';

type ScanRule = Extract<ComparisonRule, { rule: 'scan' }>;

const scanPagesMax = 100_000;
const pipelinedMax = 200;
/** Maximum number of characters that a report shows of a command or reply. */
const shownMax = 300;

/** A command that the two subjects answered differently. */
export interface Mismatch {
  readonly command: readonly string[];
  readonly expected: string;
  readonly actual: string;
}

/** The mismatch in one line, with long texts truncated. */
export function describeMismatch({ command, expected, actual }: Mismatch): string {
  return `${shown(command)} expected ${shown(expected)} but got ${shown(actual)}`;
}

function shown(value: unknown): string {
  const text = JSON.stringify(value);
  return text.length <= shownMax ? text : `${text.slice(0, shownMax)}... (${text.length})`;
}

/** The commands of a script, after those that empty the databases. */
export function withEmptyStart({ commands }: Script): readonly (readonly string[])[] {
  return [['SELECT', '0'], ['FLUSHALL'], ...commands];
}

/**
 * Runs a script on both subjects, starting with empty databases. Returns the commands whose replies
 * differ. `expected` is Redis or another reference.
 */
export async function runScript(
  script: Script,
  expected: Subject,
  actual: Subject,
): Promise<Mismatch[]> {
  const mismatches: Mismatch[] = [];
  for (const command of withEmptyStart(script)) {
    const mismatch = await runCommand(command, expected, actual);
    if (mismatch !== null) mismatches.push(mismatch);
  }
  return mismatches;
}

/** As `runScript`, but uses `runPipelined`. */
export async function runScriptPipelined(
  script: Script,
  expected: Subject,
  actual: Subject,
): Promise<Mismatch[]> {
  return runPipelined(withEmptyStart(script), expected, actual);
}

/**
 * Runs commands on both subjects, pipelined as far as their comparison rules allow. Stops after the
 * first batch in which replies differ.
 */
export async function runPipelined(
  commands: readonly (readonly string[])[],
  expected: Subject,
  actual: Subject,
): Promise<Mismatch[]> {
  let part: (readonly string[])[] = [];
  for (const command of commands) {
    // A scan reads all its pages before the next command changes anything.
    const isScan = ruleFor(command, expected.release ?? followedRelease)?.rule === 'scan';
    if (isScan || part.length === pipelinedMax) {
      const mismatches = await comparePart(part, expected, actual);
      if (mismatches.length > 0) return mismatches;
      part = [];
    }
    if (!isScan) part.push(command);
    else {
      const mismatch = await runCommand(command, expected, actual);
      if (mismatch !== null) return [mismatch];
    }
  }
  return comparePart(part, expected, actual);
}

async function comparePart(
  part: readonly (readonly string[])[],
  expected: Subject,
  actual: Subject,
): Promise<Mismatch[]> {
  const [theirs, ours] = await Promise.all(
    [expected, actual].map((subject) => Promise.all(part.map((command) => subject.raw(command)))),
  );
  return part.flatMap((command, i) => {
    const reply = theirs?.[i] ?? '';
    const other = ours?.[i] ?? '';
    return sameReply(command, reply, other, expected.release)
      ? []
      : [{ command, expected: reply, actual: other }];
  });
}

/**
 * Runs one command on both subjects. Returns null when the replies match. A SCAN from cursor 0 is
 * continued to its end.
 */
async function runCommand(
  command: readonly string[],
  expected: Subject,
  actual: Subject,
): Promise<Mismatch | null> {
  const replies = await Promise.all([expected.raw(command), actual.raw(command)]);
  if (sameReply(command, ...replies, expected.release)) return null;
  const rule = ruleFor(command, expected.release ?? followedRelease);
  const hasPairs = !command.some((word) => /^no(?:values|scores)$/i.test(word));
  const [first, second] = replies.map(decodeReply) as [Reply, Reply];
  if (rule?.rule === 'scan' && first.type === 'array' && second.type === 'array') {
    const wholes = await Promise.all([
      wholeScan(command, first, { ...rule, pairs: rule.pairs && hasPairs }, expected),
      wholeScan(command, second, { ...rule, pairs: rule.pairs && hasPairs }, actual),
    ]);
    if (sameElements(...wholes)) return null;
    if (rule.scores === true && hasPairs && samePairs(...wholes)) return null;
  }
  return { command, expected: replies[0], actual: replies[1] };
}

/** Whether both hold the same pairs in any order. The second element of a pair is a double. */
function samePairs(expected: readonly unknown[], actual: readonly unknown[]): boolean {
  const others = new Map((actual as ScoredPair[]).map((pair) => [memberOf(pair), pair]));
  return (
    expected.length === actual.length &&
    (expected as ScoredPair[]).every(([member, score]) => {
      const other = others.get(memberOf([member, score]));
      return other !== undefined && sameDoubles(score, other[1]);
    })
  );
}

type ScoredPair = readonly [member: Reply, score: Reply];

function memberOf([member]: ScoredPair): string {
  return JSON.stringify(member);
}

/** The distinct elements of this page and all following ones. */
async function wholeScan(
  command: readonly string[],
  firstPage: Reply,
  { pairs, cursorAt }: ScanRule,
  subject: Subject,
): Promise<unknown[]> {
  const found = new Map<string, unknown>();
  let page = firstPage;
  for (let pages = 1; pages < scanPagesMax; pages++) {
    const [cursor, elements] = itemsOf(page);
    if (cursor?.type !== 'bulk' || elements === undefined) throw new Error('not a page of a scan');
    for (const element of pairs ? pairsOf(elements) : itemsOf(elements)) {
      found.set(JSON.stringify(element), element);
    }
    if (cursor.value === '0') return [...found.values()];
    const next = command.map((arg, i) => (i === cursorAt ? cursor.value : arg));
    page = decodeReply(await subject.raw(next));
  }
  throw new Error('the scan does not end');
}
