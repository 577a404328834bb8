import { replayRequestLimits, RequestParser } from '@kiwi/resp-protocol';
import { batchHeaderBytes, readBatchHeader, setCommandCount } from '../entry/batch-header.ts';
import { isFeaturesEntry, isSkipEntry } from '../entry/control-entries.ts';
import { FrameScanner, readArgumentsMax, readBytesMax } from '../entry/frame-scanner.ts';
import { epochFrame, isPrefixFrame, selectFrame } from '../entry/prefix-frames.ts';
import { chunkFrame, uploadedFrame } from '../frames/upload-frames.ts';
import { isSubscribersEntry } from '../sessions/subscribers-entry.ts';
import { findKind, isLogFrame } from '../frames/frame-table.ts';
import { isWrapped, unwrap } from './logged-calls.ts';

/** A command in a log entry. */
export interface BatchCommand {
  /** The name and the beginnings of the next arguments, as byte strings. */
  readonly args: readonly string[];
  /** The count includes the name of the command. */
  readonly argumentCount: number;
  /** Reads all of them, which takes much longer. */
  readonly allArguments: () => readonly string[];
  /** Names a forwarded write, of which the log may have several copies. Otherwise null. */
  readonly ticket: string | null;
  /** Names a write with ONCE in the same way. */
  readonly token?: string;
  readonly db: number;
  /**
   * The number of commands before it, and where they end. A command of a transaction has the
   * position of the transaction.
   */
  readonly position: BatchPosition;
  /** The number of frames up to its end, or up to the end of its transaction. */
  readonly endCount: number;
  /** The epoch at which it was routed; see `SlotGate`. */
  readonly epoch: number;
}

export interface BatchPosition {
  readonly commandCount: number;
  readonly end: number;
}

/** A part of a large command or transaction; see `Uploads`. */
export interface UploadChunk {
  /** Unique in the log. */
  readonly upload: string;
  readonly totalBytes: number;
  readonly offset: number;
  readonly bytes: Buffer;
}

type Placement = Pick<BatchCommand, 'db' | 'position' | 'endCount' | 'epoch'>;

/** Where the commands of an upload run. */
export type UploadEnd = Pick<UploadChunk, 'upload'> & Placement;

export interface BatchContent {
  /** Without those that are logged in parts. */
  readonly commands: BatchCommand[];
  readonly uploadChunks: UploadChunk[];
  readonly uploadEnds: UploadEnd[];
}

/**
 * What clients have sent in a log entry.
 *
 * @throws EntryFormatError when the entry cannot be read
 */
export function batchContent(entry: Buffer): BatchContent {
  // Entries that set the clock or steer a script are only a header.
  if (entry.length <= batchHeaderBytes) return noContent();
  if (isFeaturesEntry(entry) || isSkipEntry(entry) || isSubscribersEntry(entry)) return noContent();
  const { node, incarnation } = readBatchHeader(entry);
  return contentOf(entry.subarray(batchHeaderBytes), 0, `${node}/${incarnation}`);
}

/** The commands in the joined parts of an upload. */
export function uploadedCommands(frames: Buffer, end: UploadEnd): BatchCommand[] {
  const { db, position, endCount, epoch } = end;
  return contentOf(frames, db, '').commands.map((one) => ({ ...one, position, endCount, epoch }));
}

function noContent(): BatchContent {
  return { commands: [], uploadChunks: [], uploadEnds: [] };
}

function contentOf(frames: Buffer, db: number, origin: string): BatchContent {
  const found = noContent();
  let position: BatchPosition = { commandCount: 0, end: 0 };
  /** Where the current transaction, or the mark before a command, began. */
  let groupPosition: BatchPosition | null = null;
  let groupLeft = 0;
  let epoch = 0;
  const scanner = new FrameScanner({
    needsArguments: () => true,
    command: (args, argumentCount, end) => {
      const [name = ''] = args;
      const rawBytes = name === chunkFrame.name ? chunkFrame.read(args).bytes : 0;
      const isPrefix = isPrefixFrame(name);
      const begin = groupPosition ?? position;
      const bound = findKind(name)?.binds(args) ?? 0;
      if (name === selectFrame) db = Number(args[1]);
      else if (name === epochFrame) epoch = Number(args[1]);
      else if (bound > 0) {
        groupPosition = begin;
        groupLeft = bound;
      } else if (!isPrefix) {
        const endCount = position.commandCount + Math.max(1, groupLeft);
        const placement = { db, position: begin, endCount, epoch };
        const frame = { bytes: frames, start: position.end, end };
        for (const call of callsOf(frame, args, argumentCount)) {
          found.commands.push({ ...call, ...placement });
        }
        if (name === uploadedFrame.name) {
          const { upload } = uploadedFrame.read(args);
          found.uploadEnds.push({ upload: `${origin}/${upload}`, ...placement });
        } else if (name === chunkFrame.name) {
          const { upload, totalBytes, offset } = chunkFrame.read(args);
          const bytes = frames.subarray(end, end + rawBytes);
          found.uploadChunks.push({ upload: `${origin}/${upload}`, totalBytes, offset, bytes });
        }
        if (--groupLeft <= 0) groupPosition = null;
      }
      position = {
        commandCount: position.commandCount + (isPrefix ? 0 : 1),
        end: end + rawBytes,
      };
      return rawBytes;
    },
  });
  scanner.feed(frames);
  return found;
}

type Call = Omit<BatchCommand, keyof Placement>;

/** What clients sent in a frame. A forwarded transaction is one frame with several calls. */
function callsOf(
  { bytes, start, end }: { readonly bytes: Buffer; readonly start: number; readonly end: number },
  args: readonly string[],
  argumentCount: number,
): Call[] {
  const allArguments = (): readonly string[] => {
    const parser = new RequestParser(replayRequestLimits);
    parser.feed(bytes.subarray(start, end));
    return parser.next() ?? [];
  };
  const [name = ''] = args;
  if (isLogFrame(name)) {
    const call = findKind(name)?.call(allArguments) ?? null;
    return call === null ? [] : [callOf(call, null)];
  }
  if (!isWrapped(args)) return [{ args, argumentCount, allArguments, ticket: null }];
  const { calls, ticket, token } = unwrap(allArguments());
  const ticketName = ticket && `${ticket.sender}/${ticket.sequence}`;
  return calls.map((call) => ({
    ...callOf(call, ticketName),
    ...(token !== undefined && { token }),
  }));
}

function callOf(all: readonly string[], ticket: string | null): Call {
  const args = all.slice(0, readArgumentsMax).map((arg) => arg.slice(0, readBytesMax));
  return { args, argumentCount: all.length, allArguments: () => all, ticket };
}

/** The entry without the commands from a position on. */
export function batchBefore(entry: Buffer, { commandCount, end }: BatchPosition): Buffer {
  const shortened = Buffer.from(entry.subarray(0, batchHeaderBytes + end));
  setCommandCount(shortened, commandCount);
  return shortened;
}
