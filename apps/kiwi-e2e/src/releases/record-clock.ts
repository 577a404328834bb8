// A token of ONCE lasts a day at most, so a record with tokens is written and opened on one fixed
// day. That day is in the past, so a clock that fails to be set shows at once, and not tomorrow.
import type { Question } from './stored-state.ts';

export type Variables = Readonly<Record<string, string>>;

/** The variables for processes of Node.js whose common wall clock runs on from this time. */
export function clockAt(time: string): Variables {
  const code = `
    const real = Date.now;
    Date.now = () => real() + ${Date.parse(time) - Date.now()};
    globalThis.Date = new Proxy(Date, {
      construct: (type, args) => new type(...(args.length > 0 ? args : [Date.now()])),
    });`;
  const flag = `--import=data:text/javascript,${encodeURIComponent(code)}`;
  return { NODE_OPTIONS: `${process.env['TEST_NODE_OPTIONS'] ?? ''} ${flag}` };
}

export const clockForRecording = (): Variables => clockAt('2026-01-01T00:00Z');

/** Records without tokens were written with the real clock. */
export const clockForChecking = (questions: readonly Question[]): Variables =>
  questions.some(({ ask }) => ask[0] === 'ONCE') ? clockAt('2026-01-01T01:00Z') : {};
