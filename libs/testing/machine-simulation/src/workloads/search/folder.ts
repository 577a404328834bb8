import { isAcknowledged } from '../../clients/call.ts';
import type { Call } from '../../clients/call.ts';
import type { Content } from './documents.ts';

/** A content that a folder may have had, at some times between these two. */
export interface State {
  readonly content: Content;
  fromMs: number;
  untilMs: number;
}

/** A few keys of one slot, which one client changes together, and their history. */
export class Folder {
  readonly keys: readonly string[];
  readonly states: State[] = [{ content: new Map(), fromMs: 0, untilMs: Infinity }];

  constructor(keys: readonly string[]) {
    this.keys = keys;
  }

  get content(): Content {
    return (this.states.at(-1) as State).content;
  }

  /** Enters a write that was not refused. */
  written(content: Content, call: Call): void {
    this.mayBecome(content, call.sentMs);
    if (isAcknowledged(call)) this.seen(this.states.slice(-1), call);
  }

  mayBecome(content: Content, fromMs: number): void {
    this.states.push({ content, fromMs, untilMs: Infinity });
  }

  /** The call has met one of these states, so no later call meets an earlier one. */
  seen(some: readonly State[], { sentMs, endedMs }: Call): void {
    const { states } = this;
    if (some.length === 0) return;
    for (const earlier of states.slice(0, states.indexOf(some[0] as State)))
      earlier.untilMs = Math.min(earlier.untilMs, endedMs);
    for (const later of states.slice(states.indexOf(some.at(-1) as State) + 1))
      later.fromMs = Math.max(later.fromMs, sentMs);
  }

  statesDuring({ sentMs, endedMs }: Call): State[] {
    return this.states.filter(({ fromMs, untilMs }) => fromMs <= endedMs && untilMs >= sentMs);
  }
}
