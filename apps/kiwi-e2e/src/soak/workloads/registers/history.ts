import { plainReply } from '@kiwi/resp-protocol/testing';
import type { Reply } from '@kiwi/resp-protocol/testing';

export interface Request {
  readonly client: number;
  readonly key: string;
  /** A swap is SET with the option GET. */
  readonly kind: 'get' | 'set' | 'swap';
  /** It is empty for a get. */
  readonly written: string;
}

/** `porcupine/register.go` reads this form. Times are microseconds of one monotonic clock. */
export interface Operation extends Request {
  readonly began: number;
  /** It is null if the outcome is unknown. `read` is empty for a set, and for a missing key. */
  readonly reply: { readonly ended: number; readonly read: string } | null;
}

/** These errors promise that the command has not run, and never will. */
const refusal = /^(CLUSTERDOWN|LOADING|MISCONF|MOVED|TRYAGAIN|UNAVAILABLE) /;

const nowMicroseconds = () => Math.floor(1000 * performance.now());

/** Records what concurrent clients ask and see. */
export class History {
  readonly operations: Operation[] = [];
  readonly counts = { acknowledged: 0, refused: 0, unknown: 0 };

  /**
   * Returns whether the request was acknowledged. `send` rejects if the connection breaks. A
   * refused write is left out, so that reading its value is a violation.
   */
  async record(request: Request, send: (command: string[]) => Promise<Reply>): Promise<boolean> {
    const began = nowMicroseconds();
    const reply = await send(commandOf(request)).catch(() => null);
    const ended = nowMicroseconds();
    const error = reply?.type === 'error' ? reply.line : '';
    if (refusal.test(error)) {
      this.counts.refused++;
      return false;
    }
    if (reply === null || error.startsWith('INDETERMINATE ')) {
      this.counts.unknown++;
      // A read without a reply says nothing and changes nothing.
      if (request.kind !== 'get') this.operations.push({ ...request, began, reply: null });
      return false;
    }
    this.counts.acknowledged++;
    this.operations.push({ ...request, began, reply: { ended, read: valueOf(request, reply) } });
    return true;
  }
}

function commandOf({ kind, key, written }: Request): string[] {
  if (kind === 'get') return ['GET', key];
  return kind === 'set' ? ['SET', key, written] : ['SET', key, written, 'GET'];
}

function valueOf(request: Request, reply: Reply): string {
  const value = plainReply(reply);
  if (request.kind === 'set' ? value === 'OK' : value === null) return '';
  if (request.kind !== 'set' && reply.type === 'bulk' && typeof value === 'string') return value;
  throw new Error(`${commandOf(request).join(' ')} was answered ${JSON.stringify(reply)}`);
}
