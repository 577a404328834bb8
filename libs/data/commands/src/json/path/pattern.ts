import { RE2JS, RE2JSSyntaxException } from 're2js';
import { unescapeJsonString, unshared } from '@kiwi/datatypes';
import { CommandError } from '../../table/command-error.ts';
import type { PathWork, Program } from '../json-work.ts';

const patternBytesMax = 1024;
/** The engine refuses more repetitions, also as the product of nested ones. */
const repetitionsMax = 1000;
const instructionsMax = 20_000;
/** A command pays again for its patterns when it has used more. */
const paidPatternsMax = 8;
/** A larger program may take megabytes, so only its command keeps it. */
const cachedInstructionsMax = 100;
const cachedPatternsMax = 16;
/** The engine would keep up to 8 MiB of states for each program. */
const keptStateBytesMax = 256 * 1024;

const cache = new Map<string, Program>();

/**
 * Whether a regular expression matches a part of a string. Both are escaped. The engine takes time
 * in proportion to the size of the program times the length of the string. That size is part of the
 * work, so a release of the engine that changes it needs a new revision.
 *
 * @param isInPath a wrong pattern is an error in a path. In a document, it matches nothing.
 */
export function matchesPattern(
  text: string,
  pattern: string,
  isInPath: boolean,
  work: PathWork,
): boolean {
  if (pattern.length > patternBytesMax) {
    throw new CommandError(`ERR a regular expression may have up to ${patternBytesMax} bytes`);
  }
  // The command pays as if the cache had been empty, because it differs among members.
  const paid = (work.paidPatterns ??= new Map<string, Program>());
  let program = paid.get(pattern);
  if (program === undefined) {
    work.charge(compilationUnits(pattern));
    if (paid.size >= paidPatternsMax) paid.clear();
    paid.set(pattern, (program = compiled(pattern)));
  }
  if (program instanceof CommandError) {
    if (isInPath) throw program;
    return false;
  }
  work.charge(pattern.length + 2 * program.programSize() * (text.length + 1));
  const isMatch = program.test(decoded(text));
  forgetManyStates(program);
  return isMatch;
}

/** The engine makes its automaton anew when it needs one. */
function forgetManyStates(program: RE2JS): void {
  const engine: { lazyDFA: { maxMem: number; memBudget: number } | null } = program.re2();
  const states = engine.lazyDFA;
  if (states !== null && states.maxMem - states.memBudget > keptStateBytesMax)
    engine.lazyDFA = null;
}

/** An upper bound. Repetitions are written out, and classes of Unicode have many ranges. */
function compilationUnits(pattern: string): number {
  let copies = 1;
  for (const [, low, high] of pattern.matchAll(/\{(\d+)(?:,(\d*))?\}/g)) {
    copies = Math.min(repetitionsMax, copies * Math.max(1, Number(low), Number(high ?? 0)));
  }
  const classes = pattern.match(/\\[pP]/g)?.length ?? 0;
  const foldedRanges = /\(\?[a-zA-Z]*i/.test(pattern)
    ? (pattern.match(/-(?:\\\\x\{|[\x80-\xff])/g)?.length ?? 0)
    : 0;
  return (pattern.length + 10) * (200 + 100 * copies) + 200_000 * classes + 2e6 * foldedRanges;
}

function compiled(pattern: string): Program {
  const known = cache.get(pattern);
  if (known !== undefined) return known;
  const program = compile(pattern);
  if (program instanceof RE2JS && program.programSize() > cachedInstructionsMax) return program;
  if (cache.size >= cachedPatternsMax) cache.delete(cache.keys().next().value as string);
  cache.set(unshared(pattern), program);
  return program;
}

function compile(pattern: string): Program {
  try {
    const program = RE2JS.compile(decoded(pattern));
    if (program.programSize() <= instructionsMax) return program;
  } catch (error) {
    if (!(error instanceof RE2JSSyntaxException)) throw error;
    return new CommandError(`ERR invalid regular expression: ${error.getDescription()}`);
  }
  throw new CommandError(`ERR a regular expression may have up to ${instructionsMax} instructions`);
}

function decoded(escaped: string): string {
  const bytes = unescapeJsonString(escaped);
  return /[\x80-\xff]/.test(bytes) ? Buffer.from(bytes, 'latin1').toString() : bytes;
}
