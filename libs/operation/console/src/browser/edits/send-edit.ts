import { inWords, newTicket, run } from '../commands.ts';
import { requestBytesMax } from '../console-data.ts';
import type { Check, Edit, EditRequest, EditResult } from '../edit-data.ts';
import { ConflictError, UnknownOutcomeError } from '../view/submission.ts';

export interface TypedKey {
  readonly database: number;
  readonly key: string;
  /** The reply of TYPE when the user opened the key. */
  readonly type: string;
}

export const hasType = (key: string, type: string): Check => ({
  command: ['TYPE', key],
  reply: type,
});

/**
 * Applies an edit, or throws an error that tells the user why not.
 *
 * @param explain describes a conflict in a key that still has its type
 */
export async function sendEdit(
  { database, key, type }: TypedKey,
  edit: Edit,
  explain = async () => new ConflictError('The key has changed.'),
): Promise<void> {
  const result = await post({ ...edit, ...(await newTicket()), database, key });
  if (result.outcome === 'done') return;
  if (result.outcome === 'unknown') {
    throw new UnknownOutcomeError(result.reason.replace(/^INDETERMINATE /, ''));
  }
  if (result.outcome === 'refused') throw new Error(inWords(result.reason));
  if (type === 'none') throw new Error('There is a key with this name already.');
  const describe = async (): Promise<ConflictError> => {
    const now = await run(database, 'TYPE', key);
    if (now === 'none') return new ConflictError('The key has expired or was deleted.');
    return now === type ? explain() : new ConflictError(`The key is a ${String(now)} now.`);
  };
  throw await describe().catch(() => new ConflictError('The key has changed.'));
}

async function post(request: EditRequest): Promise<EditResult> {
  const body = new Blob([JSON.stringify(request)]);
  if (body.size > requestBytesMax) {
    return { outcome: 'refused', reason: 'This value is too long to change it here.' };
  }
  try {
    const headers = { 'content-type': 'application/json' };
    const response = await fetch('/console/edit', { method: 'POST', headers, body });
    if (response.ok) return (await response.json()) as EditResult;
    const { error } = (await response.json()) as { readonly error: { readonly message: string } };
    return { outcome: response.status < 500 ? 'refused' : 'unknown', reason: error.message };
  } catch {
    return { outcome: 'unknown', reason: 'The node did not answer.' };
  }
}
