import { createHmac, timingSafeEqual } from 'node:crypto';
import type { HelloFrame, ProofFrame } from '../wire/frames.ts';

/** Shorter and longer nonces are rejected. */
export const nonceBytes = 32;

/** More proofs than this are not looked at. */
export const secretsMax = 8;

/** The greetings of both sides. A proof is valid only for them, so a recorded one is useless. */
export interface Greetings {
  /** Of the node that opened the stream. */
  readonly dialer: HelloFrame;
  readonly acceptor: HelloFrame;
}

/** `Proof` in link.proto describes the bytes. */
export function macOf(secret: string, side: keyof Greetings, greetings: Greetings): Buffer {
  const { dialer, acceptor } = greetings;
  const hmac = createHmac('sha256', secret);
  const parts = [
    side === 'dialer' ? 'kiwi dials' : 'kiwi accepts',
    ...[dialer.fromId, acceptor.fromId, dialer.clusterId, acceptor.clusterId],
    ...[dialer.nonce ?? '', acceptor.nonce ?? ''],
  ];
  for (const part of parts) {
    const bytes = Buffer.from(part);
    const length = Buffer.alloc(4);
    length.writeUInt32BE(bytes.length);
    hmac.update(length).update(bytes);
  }
  return hmac.digest();
}

/** The secret that the other side has proved to know, or null. */
export function provenSecret(
  secrets: readonly string[],
  { macs }: ProofFrame,
  side: keyof Greetings,
  greetings: Greetings,
): string | null {
  const received = macs.slice(0, secretsMax).map((mac) => Buffer.from(mac));
  const isProven = (secret: string): boolean => {
    const expected = macOf(secret, side, greetings);
    return received.some((mac) => mac.length === expected.length && timingSafeEqual(mac, expected));
  };
  return secrets.find(isProven) ?? null;
}
