import type { PlainReply } from '@kiwi/resp-protocol/testing';
import type { Call, Command } from '../clients/call.ts';

/** How a key, or a group of keys in one slot, behaves when commands run one after the other. */
export interface Model<State> {
  readonly initial: State;
  /** It must not change `state`. States with the same JSON count as equal. */
  run(state: State, command: Command): { readonly state: State; readonly reply: PlainReply };
  /** Whether the command goes through the log. Any other must leave the state as it is. */
  isWrite(command: Command): boolean;
  /**
   * Tells from the other calls whether a write with an unknown outcome took effect, which spares
   * the search. False also fits a write that nobody could have noticed. Undefined leaves it open.
   */
  tookEffect?(write: Call, history: readonly Call[]): boolean | undefined;
}
