import { chargeScript, WorkMeter } from '../../limits/work-limit.ts';
import type { CommandContext } from '../../table/command-context.ts';
import { globMatch, shortenedPattern } from '../../table/glob-match.ts';

const unitsPerStep = 2;
/** An ordinary pattern takes fewer for each byte of a name, so no number of names is too large. */
const allowedStepsPerByte = 8;
/** A name is copied even if its first byte does not match. */
const copiedBytesPerUnit = 32;

const matchesAll = () => true;

/** The test of the keys or elements that one command lists. It throws if it takes too much work. */
export function nameMatcher(context: CommandContext, pattern: string): (name: string) => boolean {
  if (pattern === '*') return matchesAll;
  const meter = new WorkMeter(context, 'Use a shorter pattern.');
  const charge = (steps: number) => meter.charge(unitsPerStep * steps);
  const short = shortenedPattern(pattern, charge);
  return (name) => {
    meter.allow(unitsPerStep * allowedStepsPerByte * name.length);
    chargeScript(context, Math.floor(name.length / copiedBytesPerUnit));
    return globMatch(short, name, false, charge);
  };
}
