import { ReplyBuffer } from './reply-buffer.ts';
import { writeLineEnd, writeNumberLine, writeText } from './reply-bytes.ts';

const star = 0x2a;
const dollar = 0x24;
const slabBytes = 32 * 1024;
/** The line before an argument and the end of its own line take less than this. */
const framingBytes = 16;

/**
 * Encodes short commands one after the other into shared memory, which is never overwritten. Unlike
 * `encodeCommand`, it needs no buffer for each, and neighbours can be copied together.
 */
export class CommandSlab {
  /** The last command is in `bytes` from `start` to `end`. */
  start = 0;
  end = 0;
  private buffer = new ReplyBuffer(0);

  get bytes(): Buffer {
    return this.buffer.bytes;
  }

  /** Returns false if the command is too long. */
  add(args: readonly string[]): boolean {
    let bytes = framingBytes;
    for (const arg of args) bytes += arg.length + framingBytes;
    if (bytes > slabBytes / 8) return false;
    if (this.end + bytes > this.buffer.capacity) {
      this.buffer = new ReplyBuffer(slabBytes);
      this.end = 0;
    }
    const { buffer } = this;
    const { view } = buffer;
    let at = writeNumberLine(view, this.end, star, args.length);
    for (const arg of args) {
      at = writeLineEnd(
        view,
        writeText(buffer, writeNumberLine(view, at, dollar, arg.length), arg),
      );
    }
    this.start = this.end;
    this.end = at;
    return true;
  }
}
