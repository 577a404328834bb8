import type { Check, EditRequest } from '../browser/edit-data.ts';
import { readRequestId } from '../commands/recent-requests.ts';
import { invalid, readCommandRequest } from '../commands/run-commands.ts';

/** @throws ClusterError `invalid_request` with what is wrong */
export function readEditRequest(body: unknown): EditRequest {
  const { database, commands } = readCommandRequest(body);
  const { id, key, checks, declined } = body as Record<string, unknown>;
  if (!Array.isArray(checks) || checks.some((one: Check | null) => one?.reply === undefined)) {
    throw invalid('"checks" must be an array of objects with "command" and "reply"');
  }
  const reads = checks.map(({ command }: Check) => command);
  if (reads.length > 0) readCommandRequest({ commands: reads });
  if (typeof key !== 'string' || ![...reads, ...commands].every((args) => args[1] === key)) {
    throw invalid('"key" must be the first argument of each check and command');
  }
  const edit = { id: readRequestId(id), database, key, checks, commands };
  if (declined === undefined) return edit;
  if (declined !== 0 && declined !== null) throw invalid('"declined" must be 0 or null');
  return { ...edit, declined };
}
