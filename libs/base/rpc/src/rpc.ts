import { checked } from './schemas.ts';
import type { Schema } from './schemas.ts';

/** A call that one process makes to another. Its name must never be reused. */
export interface Call<Request, Response> {
  readonly name: string;
  /** Tells apart the calls that share a name. Their requests have it in the field `topic`. */
  readonly topic?: string;
  encodeRequest(request: Request): unknown;
  /** @throws Error that says what is malformed */
  decodeRequest(json: unknown): Request;
  encodeResponse(response: Response): unknown;
  /** @throws Error that says what is malformed */
  decodeResponse(json: unknown): Response;
}

/** A call whose request and response travel as they are. */
export interface Rpc<Request, Response> extends Call<Request, Response> {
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
  const call: Rpc<Request, Response> = {
    name,
    request,
    response,
    encodeRequest: (value) => value,
    decodeRequest: (json) => checked(request, json, `${name}: request`),
    encodeResponse: (value) => value,
    decodeResponse: (json) => checked(response, json, `${name}: response`),
  };
  declaredCalls.set(name, call);
  return call;
}

export type Handler<Request, Response> = (request: Request) => Response | Promise<Response>;

/** All releases use these words for a call that they do not know. */
export const unknownCall = 'this release has no call';

/** What a process does when it is called, whichever way the call arrives. */
export class Handlers {
  readonly #byName = new Map<string, (request: unknown) => unknown>();

  set<Request, Response>(call: Call<Request, Response>, handler: Handler<Request, Response>): void {
    const key = call.topic === undefined ? call.name : `${call.name} ${call.topic}`;
    this.#byName.set(key, async (json) =>
      call.encodeResponse(await handler(call.decodeRequest(json))),
    );
  }

  /** Rejects if the call is unknown or its request is malformed. No handler runs then. */
  readonly answer = async (name: string, request: unknown): Promise<unknown> => {
    const { topic } = Object(request) as { topic?: unknown };
    const handler = this.#byName.get(name) ?? this.#byName.get(`${name} ${String(topic)}`);
    if (handler === undefined) throw new Error(`${unknownCall} ${name}`);
    return handler(request);
  };
}
