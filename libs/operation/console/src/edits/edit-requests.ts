import type { Check, EditRequest, EditResult } from '../browser/edit-data.ts';
import { invalid, readCommandRequest } from '../commands/run-commands.ts';

const idLengthMax = 64;
const rememberedMax = 256;

/** @throws ClusterError `invalid_request` with what is wrong */
export function readEditRequest(body: unknown): EditRequest {
  const { database, commands } = readCommandRequest(body);
  const { id, key, checks, declined } = body as Record<string, unknown>;
  if (typeof id !== 'string' || id === '' || id.length > idLengthMax) {
    throw invalid(`"id" must be a text of 1 to ${idLengthMax} characters`);
  }
  if (!Array.isArray(checks) || checks.some((one: Check | null) => one?.reply === undefined)) {
    throw invalid('"checks" must be an array of objects with "command" and "reply"');
  }
  const reads = checks.map(({ command }: Check) => command);
  if (reads.length > 0) readCommandRequest({ commands: reads });
  if (typeof key !== 'string' || ![...reads, ...commands].every((args) => args[1] === key)) {
    throw invalid('"key" must be the first argument of each check and command');
  }
  const edit = { id, database, key, checks, commands };
  if (declined === undefined) return edit;
  if (declined !== 0 && declined !== null) throw invalid('"declined" must be 0 or null');
  return { ...edit, declined };
}

/** The results of the latest edits, so that a repeated request does not write twice. */
export class RecentEdits {
  readonly #results = new Map<string, Promise<EditResult>>();

  once(user: string, id: string, run: () => Promise<EditResult>): Promise<EditResult> {
    const name = `${user} ${id}`;
    const result = this.#results.get(name) ?? run();
    this.#results.set(name, result);
    const [oldest = ''] = this.#results.keys();
    if (this.#results.size > rememberedMax) this.#results.delete(oldest);
    return result;
  }
}
