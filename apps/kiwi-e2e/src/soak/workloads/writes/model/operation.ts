import type { Reply } from '@kiwi/resp-protocol/testing';
import type { KeyValues } from './stored-value.ts';

/** An atomic operation and its effect on the model. */
export interface Operation {
  /** Sent one after another. The last reply is the result. Several commands form a transaction. */
  readonly commands: readonly (readonly string[])[];
  /**
   * Applies the operation to the model. Returns the expected last reply in the format of
   * `replyText`.
   * @param reply the server's reply, if known, which is needed for random choices
   */
  readonly apply: (state: KeyValues, reply?: string) => string;
}

/** An operation with a single command. */
export function operation(args: readonly string[], apply: Operation['apply']): Operation {
  return { commands: [args], apply };
}

/** A reply on one line, in the format of its first line in RESP. */
export function replyText(reply: Reply): string {
  switch (reply.type) {
    case 'simple':
      return `+${reply.text}`;
    case 'error':
      return `-${reply.line}`;
    case 'integer':
      return integer(reply.value);
    case 'bulk':
      return bulk(reply.value);
    case 'array':
      return array(reply.items.map(replyText));
    default:
      return reply.type;
  }
}

export const ok = '+OK';
export const nothing = 'null';

export function integer(value: number | bigint): string {
  return `:${value}`;
}

export function bulk(text: string): string {
  return `$${text}`;
}

export function array(items: readonly string[]): string {
  return `*[${items.join(' ')}]`;
}

/**
 * Operations that take effect together.
 * @param watched a key that no other client writes, so that the transaction always runs; null: no
 *   key
 */
export function transaction(steps: readonly Operation[], watched: string | null): Operation {
  const watch = watched === null ? [] : [['WATCH', watched]];
  return {
    commands: [...watch, ['MULTI'], ...steps.flatMap(({ commands }) => commands), ['EXEC']],
    apply: (state) => array(steps.map((step) => step.apply(state))),
  };
}
