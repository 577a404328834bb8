import { formatDouble } from '@kiwi/datatypes';
import type { ScoredMember, ScoredSink } from '@kiwi/datatypes';
import { writeBulkBytes, writeIntegerDouble } from '@kiwi/resp-protocol';
import type { ReplySink } from '@kiwi/resp-protocol';

/** Writes a score: a double in RESP3, a bulk string in RESP2. */
export function writeScore(reply: ReplySink, score: number): void {
  if (Number.isSafeInteger(score) && !Object.is(score, -0)) writeIntegerDouble(reply, score);
  else reply.double(formatDouble(score));
}

/**
 * Begins an array of `count` elements, with or without their scores. In RESP3 they are pairs; in
 * RESP2 they alternate.
 */
export function beginElements(reply: ReplySink, count: number, withScores: boolean): ScoredReply {
  reply.array(withScores && reply.protocol === 2 ? 2 * count : count);
  return new ScoredReply(reply, withScores);
}

/** Writes the elements of an array begun by {@link beginElements}. */
class ScoredReply implements ScoredSink {
  private readonly reply: ReplySink;
  private readonly withScores: boolean;
  private readonly hasPairs: boolean;

  constructor(reply: ReplySink, withScores: boolean) {
    this.reply = reply;
    this.withScores = withScores;
    this.hasPairs = withScores && reply.protocol === 3;
  }

  get takesBytes(): boolean {
    return this.reply.bulkBytes !== undefined;
  }

  element([member, score]: ScoredMember): void {
    this.text(member);
    this.score(score);
  }

  text(member: string): void {
    if (this.hasPairs) this.reply.array(2);
    this.reply.bulk(member);
  }

  bytes(source: DataView, from: number, to: number): void {
    if (this.hasPairs) this.reply.array(2);
    writeBulkBytes(this.reply, source, from, to);
  }

  score(score: number): void {
    if (this.withScores) writeScore(this.reply, score);
  }
}
