import { RequestParser, replayRequestLimits } from '@kiwi/resp-protocol';
import { batchHeaderBytes } from '../entry/batch-header.ts';
import { selectFrame } from '../entry/frame-check.ts';
import { evictFrame, partFrame, watchFrame } from '../sessions/session-frames.ts';
import { onceFrame, readOnce } from '../shards/once-frame.ts';
import { calledAsUser } from '../users/user-commands.ts';

export interface EntryCall {
  readonly db: number;
  readonly args: readonly string[];
}

/**
 * The calls of a batch as their clients sent them, up to the first part of an upload. A frame that
 * looks up keys appears as a command that needs the same.
 */
export function* entryCalls(entry: Buffer): Generator<EntryCall, void, undefined> {
  const parser = new RequestParser(replayRequestLimits);
  parser.feed(entry.subarray(batchHeaderBytes));
  let db = 0;
  for (let args = parser.next(); args !== null && args[0] !== partFrame; args = parser.next()) {
    const [name] = args;
    if (name === selectFrame) db = Number(args[1]);
    else if (name === evictFrame || name === watchFrame)
      yield { db, args: ['del', ...args.slice(2)] };
    else if (name !== onceFrame) yield { db, args: calledAsUser(args) };
    else for (const call of readOnce(args).calls) yield { db, args: calledAsUser(call) };
  }
}
