import { invalid } from './run-commands.ts';

const idLengthMax = 64;
const rememberedMax = 256;

/** @throws ClusterError `invalid_request` */
export function readRequestId(id: unknown): string {
  if (typeof id === 'string' && id !== '' && id.length <= idLengthMax) return id;
  throw invalid(`"id" must be a text of 1 to ${idLengthMax} characters`);
}

/** A browser repeats a request by itself when a connection breaks, which must not write twice. */
export class RecentRequests<Result> {
  readonly #results = new Map<string, Result>();

  /** @param forRepeats stands in for a result that is too large to keep */
  once(user: string, id: string, run: () => Result, forRepeats?: Result): Result {
    const name = `${user} ${id}`;
    const result = this.#results.get(name) ?? run();
    this.#results.set(name, forRepeats ?? result);
    const [oldest = ''] = this.#results.keys();
    if (this.#results.size > rememberedMax) this.#results.delete(oldest);
    return result;
  }
}
