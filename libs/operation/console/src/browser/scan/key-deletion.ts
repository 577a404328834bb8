import { isError } from '../commands.ts';
import type { Command } from '../commands.ts';
import type { CommandReply } from '../console-data.ts';
import { shown } from '../view/byte-text.ts';
import { plural } from '../view/format.ts';
import type { KeyScan } from './key-scan.ts';

/** These errors promise that the command has not run. */
const refusal = /^(NOPERM|WRONGPASS|READONLY|MOVED|CLUSTERDOWN|LOADING|UNAVAILABLE|MISCONF) /;

export interface DeletionOptions {
  readonly scan: KeyScan;
  readonly send: (commands: readonly Command[]) => Promise<readonly CommandReply[]>;
  /** Stops after the batch in flight, whose replies still count. */
  readonly signal: AbortSignal;
  readonly onProgress: (deleted: number) => void;
}

/** Deletes the keys of a scan, and returns what happened in words. It never rejects. */
export async function deleteKeys(options: DeletionOptions): Promise<string> {
  const { scan, send, signal, onProgress } = options;
  let deleted = 0;
  let forbidden = 0;
  let unconfirmed = 0;
  let failure = '';
  let isCutShort = false;

  const deleteBatch = async (keys: readonly string[]): Promise<void> => {
    if (keys.length === 0) return;
    isCutShort = signal.aborted;
    if (isCutShort) return;
    unconfirmed = keys.length;
    // One DEL for each key needs no common slot, and one forbidden key does not hold up the rest.
    for (const reply of await send(keys.map((key) => ['DEL', key]))) {
      if (!isError(reply) || refusal.test(reply.error)) unconfirmed--;
      if (!isError(reply)) deleted += Number(reply);
      else if (reply.error.startsWith('NOPERM')) forbidden++;
      else failure ||= shown(reply.error);
    }
    onProgress(deleted);
  };

  try {
    while (!scan.isComplete && !signal.aborted && failure === '') await scan.step(deleteBatch);
  } catch (error) {
    failure = (error as Error).message;
  }
  const isComplete = scan.isComplete && !isCutShort && failure === '';
  return [
    `${isComplete ? 'Deleted' : 'Stopped after deleting'} ${plural(deleted, 'key')}.`,
    forbidden > 0 ? `Skipped ${plural(forbidden, 'key')} that you may not delete.` : [],
    unconfirmed > 0 ? `${plural(unconfirmed, 'more key')} may have been deleted.` : [],
    isComplete ? [] : 'Matching keys may remain.',
    failure || [],
  ]
    .flat()
    .join(' ');
}
