import { messageOf } from '@kiwi/kernel';
import { describeProcesses, isSame } from './process-name.ts';
import type { ProcessName } from './process-name.ts';
import { Handlers, unknownCall } from './rpc.ts';
import type { Call, Handler } from './rpc.ts';

/** The process is down while the caller has a quorum, so a read may do without it. */
export class KnownAbsence extends Error {}
/** The process runs an older release, which does not know the call. */
export class OlderRelease extends KnownAbsence {}

export interface Gathered<Response> {
  readonly answers: readonly { readonly process: ProcessName; readonly response: Response }[];
  readonly missing: readonly { readonly process: ProcessName; readonly error: unknown }[];
  /** Names the missing processes and says why, or is null if all have answered. */
  readonly gap: string | null;
}

/**
 * The directory of a cluster's processes, and the calls between them. A subclass carries the calls.
 * `Target` is whatever it can reach besides the names in its directory.
 */
export abstract class Processes<Target = never> {
  readonly handlers: Handlers;
  abstract readonly self: ProcessName;
  /** All processes that serve clients, with or without data. This one is among them. */
  abstract readonly all: readonly ProcessName[];

  constructor(handlers = new Handlers()) {
    this.handlers = handlers;
  }

  get others(): ProcessName[] {
    return this.all.filter((one) => !isSame(one, this.self));
  }

  /** Answers a call from now on. It replaces an earlier handler, such as a former member's. */
  serve<Request, Response>(
    call: Call<Request, Response>,
    handler: Handler<Request, NoInfer<Response>>,
  ): void {
    this.handlers.set(call, handler);
  }

  /**
   * Sends a call at most once. It rejects with the handler's error, or with the reason why there is
   * no answer. Without `timeoutMs`, that takes a few seconds at most.
   */
  async call<Request, Response>(
    to: ProcessName | Target,
    call: Call<Request, Response>,
    request: NoInfer<Request>,
    timeoutMs?: number,
  ): Promise<Response> {
    try {
      const response = await this.send(to, call.name, call.encodeRequest(request), timeoutMs);
      return call.decodeResponse(response);
    } catch (cause) {
      if (!messageOf(cause).startsWith(unknownCall)) throw cause;
      throw new OlderRelease('it runs an earlier release', { cause });
    }
  }

  /** Calls several processes at once. It never rejects. */
  async gather<Request, Response>(
    call: Call<Request, Response>,
    request: NoInfer<Request>,
    to = this.all,
    timeoutMs?: number,
  ): Promise<Gathered<Response>> {
    const outcomes = await Promise.all(
      to.map((process) =>
        this.call(process, call, request, timeoutMs).then(
          (response) => ({ process, response }),
          (error: unknown) => ({ process, error }),
        ),
      ),
    );
    const missing = outcomes.filter((one) => 'error' in one);
    const names = describeProcesses(missing.map(({ process }) => process));
    const gap = missing[0] ? `No answer came from ${names} (${messageOf(missing[0].error)})` : null;
    return { answers: outcomes.filter((one) => 'response' in one), missing, gap };
  }

  protected abstract send(
    to: ProcessName | Target,
    name: string,
    request: unknown,
    timeoutMs: number | undefined,
  ): Promise<unknown>;
}
