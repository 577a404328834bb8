import { messageOf } from '@kiwi/kernel';
import { Clients } from './clients.ts';
import type { Load } from './loads.ts';
import { describeOutcome, holds } from './pattern.ts';
import type { Pattern } from './pattern.ts';

/** Only ends a pattern that hangs. */
const timeoutMs = 180_000;

export interface Verdict {
  readonly passed: boolean;
  /** The outcomes with their tolerances, or the error that ended the pattern. */
  readonly text: string;
}

/** Runs a pattern once against the servers at these `redis://` URLs. */
export async function runPattern(
  pattern: Pattern,
  urls: readonly string[],
  load: Load,
): Promise<Verdict> {
  const clients = new Clients(urls, load);
  const timeout = new Promise<never>((_, reject) => {
    const timer = setTimeout(() => reject(new Error(`no end within ${timeoutMs} ms`)), timeoutMs);
    clients.atEnd(() => clearTimeout(timer));
  });
  try {
    const outcomes = await Promise.race([pattern(clients), timeout]);
    const texts = outcomes.map((one) => describeOutcome(one) + (holds(one) ? '' : ' WRONG'));
    return { passed: outcomes.every(holds), text: texts.join(', ') };
  } catch (error) {
    return { passed: false, text: messageOf(error) };
  } finally {
    await clients.close();
  }
}
