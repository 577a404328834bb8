import { checked } from './schemas.ts';
import type { Schema } from './schemas.ts';

/** A call that one process makes to another. Its name must never be reused. */
export interface Rpc<Request, Response> {
  readonly name: string;
  readonly request: Schema<Request>;
  readonly response: Schema<Response>;
}

/** The calls of all modules that are loaded, by name. */
export const declaredCalls = new Map<string, Rpc<unknown, unknown>>();

/** Declares a call. `npm run docs` lists it in `control.proto`, with the comment above it. */
export function rpc<Request, Response>(
  name: string,
  request: Schema<Request>,
  response: Schema<Response>,
): Rpc<Request, Response> {
  const call = { name, request, response };
  declaredCalls.set(name, call);
  return call;
}

export type Handler<Request, Response> = (request: Request) => Response | Promise<Response>;

/** All releases use these words for a call that they do not know. */
export const unknownCall = 'this release has no call';

/** What a process does when it is called, whichever way the call arrives. */
export class Handlers {
  readonly #byName = new Map<string, (request: unknown) => unknown>();

  set<Request, Response>(call: Rpc<Request, Response>, handler: Handler<Request, Response>): void {
    const place = `${call.name}: request`;
    this.#byName.set(call.name, (request) => handler(checked(call.request, request, place)));
  }

  /** Rejects if the call is unknown or its request is malformed. No handler runs then. */
  readonly answer = async (name: string, request: unknown): Promise<unknown> => {
    const handler = this.#byName.get(name);
    if (handler === undefined) throw new Error(`${unknownCall} ${name}`);
    return handler(request);
  };
}
