import { proofOf, provenSecret } from '@kiwi/kernel';
import type { HelloFrame, ProofFrame } from '../wire/frames.ts';

/** Shorter and longer nonces are rejected. */
export const nonceBytes = 32;

/** More proofs than this are not looked at. */
export const secretsMax = 8;

/** The greetings of both sides. A proof is valid only for them, so a recorded one is useless. */
export interface Greetings {
  /** The greeting of the node that opened the stream. */
  readonly dialer: HelloFrame;
  readonly acceptor: HelloFrame;
}

export function macOf(secret: string, side: keyof Greetings, greetings: Greetings): Buffer {
  return proofOf(secret, statementOf(side, greetings));
}

/** Returns the secret that the other side has proved to know, or null. */
export function commonSecret(
  secrets: readonly string[],
  { macs }: ProofFrame,
  side: keyof Greetings,
  greetings: Greetings,
): string | null {
  return provenSecret(secrets, statementOf(side, greetings), macs.slice(0, secretsMax));
}

/** `Proof` in link.proto describes the bytes. */
function statementOf(side: keyof Greetings, { dialer, acceptor }: Greetings): Buffer {
  const parts = [
    side === 'dialer' ? 'kiwi dials' : 'kiwi accepts',
    ...[dialer.fromId, acceptor.fromId, dialer.clusterId, acceptor.clusterId],
    ...[dialer.nonce ?? '', acceptor.nonce ?? ''],
  ];
  return Buffer.concat(parts.flatMap((part) => withLength(Buffer.from(part))));
}

function withLength(bytes: Buffer): Buffer[] {
  const length = Buffer.alloc(4);
  length.writeUInt32BE(bytes.length);
  return [length, bytes];
}
