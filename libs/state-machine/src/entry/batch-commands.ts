import {
  blockFrame,
  execFrame,
  fullFrame,
  isSessionFrame,
  partFrame,
} from '../sessions/session-frames.ts';
import { batchHeaderBytes, setCommandCount } from './batch-header.ts';
import { isClockEntry } from './clock-entry.ts';
import { selectFrame } from './frame-check.ts';
import { FrameScanner } from './frame-scanner.ts';
import { withoutTicket } from '../shards/once-frame.ts';

/** A command in a log entry. */
export interface BatchCommand {
  /** The name and the beginnings of the next arguments, as byte strings. */
  readonly args: readonly string[];
  /** With the name. */
  readonly argumentCount: number;
  readonly db: number;
  /**
   * The number of commands before it, and where they end. A command of a transaction has the
   * position of the transaction.
   */
  readonly position: BatchPosition;
}

export interface BatchPosition {
  readonly commandCount: number;
  readonly end: number;
}

/**
 * The commands of clients in a log entry. Those of several megabytes, which are logged in parts,
 * are left out.
 *
 * @throws EntryFormatError when the entry cannot be read
 */
export function batchCommands(entry: Buffer): readonly BatchCommand[] {
  const found: BatchCommand[] = [];
  if (isClockEntry(entry)) return found;
  let db = 0;
  let position: BatchPosition = { commandCount: 0, end: 0 };
  /** Where the current transaction, or the mark before a command, began. */
  let groupPosition: BatchPosition | null = null;
  let groupLeft = 0;
  const scanner = new FrameScanner({
    needsArguments: () => true,
    command: (args, argumentCount, end) => {
      const [name = ''] = args;
      const rawBytes = name === partFrame ? Number(args[4]) : 0;
      const isSelect = name === selectFrame;
      const begin = groupPosition ?? position;
      if (isSelect) db = Number(args[1]);
      else if (name === execFrame || name === blockFrame || name === fullFrame) {
        groupPosition = begin;
        if (name === execFrame) groupLeft = Number(args[2]);
      } else {
        if (!isSessionFrame(name)) {
          const call = withoutTicket(args);
          const count = argumentCount - (args.length - call.length);
          found.push({ args: call, argumentCount: count, db, position: begin });
        }
        if (--groupLeft <= 0) groupPosition = null;
      }
      position = {
        commandCount: position.commandCount + (isSelect ? 0 : 1),
        end: end + rawBytes,
      };
      return rawBytes;
    },
  });
  scanner.feed(entry.subarray(batchHeaderBytes));
  return found;
}

/** The entry without the commands from a position on. */
export function batchBefore(entry: Buffer, { commandCount, end }: BatchPosition): Buffer {
  const shortened = Buffer.from(entry.subarray(0, batchHeaderBytes + end));
  setCommandCount(shortened, commandCount);
  return shortened;
}
