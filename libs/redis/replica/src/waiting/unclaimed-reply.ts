import { NullReply } from '@kiwi/resp-protocol';
import type { RewindableReply } from '@kiwi/state-machine';

/** Collects the texts of a reply whose client is gone or already answered. */
export class UnclaimedReply extends NullReply implements RewindableReply {
  readonly #texts: string[] = [];

  override bulk(text = ''): void {
    this.#texts.push(text);
  }

  override double(text = ''): void {
    this.#texts.push(text);
  }

  mark(): number {
    return this.#texts.length;
  }

  rewind(mark: number): void {
    this.#texts.length = mark;
  }

  take(): readonly string[] {
    return this.#texts.splice(0);
  }
}

/**
 * The command that puts back what a blocking pop has removed. Null when it removed nothing, or when
 * nothing is lost: BLMOVE leaves its element in another list, and XREADGROUP leaves entries pending
 * in the group.
 * @param args of the pop
 * @param texts of its reply
 */
export function commandThatGivesBack(
  args: readonly string[],
  [key, ...elements]: readonly string[],
): readonly string[] | null {
  if (key === undefined || elements.length === 0) return null;
  const name = args[0]?.toLowerCase();
  if (name === 'blpop') return ['LPUSH', key, ...elements];
  if (name === 'brpop') return ['RPUSH', key, ...elements];
  // The last removed element is put back first.
  if (name === 'blmpop')
    return [listEnd(args) === 'left' ? 'LPUSH' : 'RPUSH', key, ...elements.reverse()];
  // NX keeps a score that another client has set in the meantime.
  if (name?.startsWith('bz') === true) return ['ZADD', key, 'NX', ...scoresFirst(elements)];
  return null;
}

/** BLMPOP timeout numkeys key... LEFT | RIGHT */
function listEnd(args: readonly string[]): string | undefined {
  return args[3 + Number(args[2])]?.toLowerCase();
}

/** Reverses pairs of member and score. */
function scoresFirst(elements: readonly string[]): readonly string[] {
  return elements.map((_, i) => elements[i % 2 === 0 ? i + 1 : i - 1] ?? '');
}
