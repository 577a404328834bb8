import { areaCount, digestVersionAt, isDigestCursor } from '@kiwi/state-machine';
import type { DigestCursor, DigestStep } from '@kiwi/state-machine';

/** The leader asks for the digests of the state at a log index. */
export interface DigestQuestion {
  /** Unique in the cluster. */
  readonly id: string;
  readonly index: number;
  readonly from: DigestCursor;
}

/** Each member sends it to all others. */
export interface DigestAnswer extends DigestQuestion {
  /** Null if the member had passed the index, or could not read its state there. */
  readonly step: DigestStep | null;
}

export function encodeDigestMessage(message: DigestQuestion | DigestAnswer): Uint8Array {
  return Buffer.from(JSON.stringify({ version: digestVersionAt(message.from), ...message }));
}

/** Returns null for a message of another version, and for one that only a faulty peer sends. */
export function decodeQuestion(payload: Uint8Array): DigestQuestion | null {
  return questionOf(fieldsOf(payload));
}

/** Returns null as {@link decodeQuestion} does. */
export function decodeAnswer(payload: Uint8Array): DigestAnswer | null {
  const fields = fieldsOf(payload);
  const question = questionOf(fields);
  const { step } = fields;
  return question !== null && (step === null || isStep(step)) ? { ...question, step } : null;
}

function fieldsOf(payload: Uint8Array): Record<string, unknown> {
  try {
    return (JSON.parse(Buffer.from(payload).toString()) ?? {}) as Record<string, unknown>;
  } catch {
    return {};
  }
}

function questionOf({ version, id, index, from }: Record<string, unknown>): DigestQuestion | null {
  if (typeof id !== 'string' || typeof index !== 'number') return null;
  return isDigestCursor(from) && version === digestVersionAt(from) ? { id, index, from } : null;
}

function isStep(value: unknown): value is DigestStep {
  const { digests, next } = (value ?? {}) as Record<string, unknown>;
  return isDigestCursor(next) && Array.isArray(digests) && digests.every(isDigest);
}

function isDigest(value: unknown): boolean {
  const [area, digest] = Array.isArray(value) ? (value as unknown[]) : [];
  return typeof area === 'number' && area >= 0 && area < areaCount && typeof digest === 'string';
}
