import type { MemberEnd, MemberState } from './member-state.ts';
import { step } from './step.ts';
import type { MemberEffect, MemberEvent } from './step.ts';

/** Holds the state of one run of a member, and hands each effect to its handler. */
export class MemberLifecycle {
  /** Resolves when the run must end. */
  readonly ended: Promise<MemberEnd>;
  #state: MemberState;
  readonly #handlers = new Map<MemberEffect, () => void>();
  /** The effects that came before their handlers. */
  readonly #pending = new Set<MemberEffect>();

  constructor(state: MemberState) {
    this.#state = state;
    this.ended = new Promise((resolve) => {
      this.on('end', () => resolve(this.#state.end as MemberEnd));
    });
  }

  get state(): MemberState {
    return this.#state;
  }

  /** Sets the one handler of an effect. It runs at once if the effect is due already. */
  on(effect: MemberEffect, handler: () => void): void {
    this.#handlers.set(effect, handler);
    if (this.#pending.delete(effect)) handler();
  }

  dispatch(event: MemberEvent): void {
    const { state, effects } = step(this.#state, event);
    this.#state = state;
    for (const effect of effects) {
      const handler = this.#handlers.get(effect);
      if (handler === undefined) this.#pending.add(effect);
      else handler();
    }
  }
}
