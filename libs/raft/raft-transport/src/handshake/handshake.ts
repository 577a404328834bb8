import { proofOf, provenSecret } from '@kiwi/kernel';
import type { NodeId } from '@kiwi/raft-core';
import type { TransportSettings } from '../transport-options.ts';
import type { HandshakeFrame, HelloFrame, ProofFrame } from '../wire/frames.ts';

/**
 * Increased only for changes that an older node would misread. Protobuf itself tolerates new fields
 * and messages.
 */
export const protocolVersion = 1;

/** Begins the objection to a node of another cluster. */
export const otherCluster = 'this is cluster ';

/** What a node tells others about itself when a stream opens. */
export interface SelfDescription {
  readonly id: NodeId;
  readonly clusterId: string;
  readonly address: string;
}

export function helloTo(toId: NodeId, self: SelfDescription): HelloFrame {
  const { id: fromId, clusterId, address } = self;
  return { protocolVersion, clusterId, fromId, toId, address };
}

/** Says why a greeting cannot be accepted, for the log, or returns null. */
export function objectionTo(hello: HelloFrame, self: SelfDescription): string | null {
  if (hello.protocolVersion !== protocolVersion) {
    return `protocol version ${hello.protocolVersion}, this node speaks ${protocolVersion}`;
  }
  if (hello.toId !== self.id) return `this is node ${self.id}, not ${hello.toId}`;
  if (hello.fromId === '' || hello.fromId === self.id) {
    return `a node cannot call itself "${hello.fromId}" here`;
  }
  if (hello.clusterId !== '' && self.clusterId !== '' && hello.clusterId !== self.clusterId) {
    return `${otherCluster}${self.clusterId}, not ${hello.clusterId}`;
  }
  return null;
}

/** What follows from a received frame. */
export type HandshakeStep =
  /** The stream must be ended. */
  | { readonly objection: string }
  | {
      /** The frame to answer with, or null. */
      readonly answer: HandshakeFrame | null;
      /** Both sides have agreed, so the stream is open. */
      readonly isDone: boolean;
    };

type Self = Pick<
  TransportSettings,
  'id' | 'clusterId' | 'address' | 'secrets' | 'accepts' | 'randomBytes'
>;

const otherSecret = (id: NodeId): string => `node ${id} has another secret`;
const noSecret = (id: NodeId): string => `node ${id} does not prove that it is a member`;

/**
 * The side that opened the stream.
 *
 *     hello ▶      ◀ hello                                   neither or only one has a secret
 *     hello ▶      ◀ hello      proof ▶      ◀ proof         both have one
 */
export class DialingHandshake {
  /** The first frame of the stream. */
  readonly hello: HelloFrame;
  readonly #peer: NodeId;
  readonly #self: Self;
  #answer: HelloFrame | null = null;
  #announcedAddress = '';
  #isExcused = false;

  constructor(peer: NodeId, self: Self) {
    this.#peer = peer;
    this.#self = self;
    this.hello = greetingWithNonce(peer, self);
  }

  /** The address that the other side has named as its own. It is empty until it has answered. */
  get announcedAddress(): string {
    return this.#announcedAddress;
  }

  /** Whether this node has a secret, and has accepted the other side without a proof. */
  get isExcused(): boolean {
    return this.#isExcused;
  }

  /** Whether this node has since begun to require the proof. */
  get hasLapsed(): boolean {
    return this.#isExcused && this.#self.secrets().isRequired;
  }

  receive({ hello, proof }: HandshakeFrame): HandshakeStep {
    const { accepted, isRequired } = this.#self.secrets();
    if (this.#answer !== null) {
      const greetings = { dialer: this.hello, acceptor: this.#answer };
      const isProven =
        proof !== undefined && commonSecret(accepted, proof, 'acceptor', greetings) !== null;
      return isProven ? { answer: null, isDone: true } : { objection: otherSecret(this.#peer) };
    }
    if (hello === undefined) return { objection: 'the answer is not a greeting' };
    if (hello.fromId !== this.#peer) {
      return { objection: `node ${hello.fromId} answered for ${this.#peer}` };
    }
    const objection = objectionTo(hello, this.#self);
    if (objection !== null) return { objection };
    this.#announcedAddress = hello.address;
    if (!hasNonce(hello) || !hasNonce(this.hello)) {
      const isRefused = isRequired && accepted.length > 0;
      this.#isExcused = !isRequired && accepted.length > 0;
      return isRefused ? { objection: noSecret(this.#peer) } : { answer: null, isDone: true };
    }
    this.#answer = hello;
    const greetings = { dialer: this.hello, acceptor: hello };
    const macs = accepted.map((secret) => macOf(secret, 'dialer', greetings));
    return { answer: { proof: { macs } }, isDone: false };
  }
}

/** Whether the peer in whose name a node greets runs at another address. */
export type CloneCheck = (hello: HelloFrame) => boolean;

/** The side to which the stream was opened. */
export class AcceptingHandshake {
  readonly #self: Self;
  readonly #isClone: CloneCheck;
  #greetings: { readonly dialer: HelloFrame; readonly acceptor: HelloFrame } | null = null;
  /** The dialer, if this node has a secret and has accepted it without a proof. */
  #excused: NodeId | null = null;

  constructor(self: Self, isClone: CloneCheck = () => false) {
    this.#self = self;
    this.#isClone = isClone;
  }

  /** Why a stream that was accepted must end now, or null. */
  get lateObjection(): string | null {
    const dialer = this.#excused;
    return dialer !== null && this.#self.secrets(dialer).isRequired ? noSecret(dialer) : null;
  }

  receive({ hello, proof }: HandshakeFrame): HandshakeStep {
    const { accepted } = this.#self.secrets();
    if (this.#greetings !== null) {
      const { dialer } = this.#greetings;
      const secret =
        proof === undefined ? null : commonSecret(accepted, proof, 'dialer', this.#greetings);
      if (secret === null) return { objection: otherSecret(dialer.fromId) };
      const macs = [macOf(secret, 'acceptor', this.#greetings)];
      return this.#accept(dialer, { proof: { macs } });
    }
    if (hello === undefined) return { objection: 'the first frame must be a Hello' };
    const objection = objectionTo(hello, this.#self);
    if (objection !== null) return { objection };
    const { fromId } = hello;
    if (!this.#self.accepts(fromId)) return { objection: `node ${fromId} is not a member` };
    const answer = greetingWithNonce(fromId, this.#self);
    if (hasNonce(answer) && hasNonce(hello)) {
      this.#greetings = { dialer: hello, acceptor: answer };
      return { answer: { hello: answer }, isDone: false };
    }
    if (accepted.length > 0) {
      if (this.#self.secrets(fromId).isRequired) return { objection: noSecret(fromId) };
      this.#excused = fromId;
    }
    return this.#accept(hello, { hello: helloTo(fromId, this.#self) });
  }

  /** Only a node that knows the secret can be a clone. Any other is refused for lacking that. */
  #accept(dialer: HelloFrame, answer: HandshakeFrame): HandshakeStep {
    if (!this.#isClone(dialer)) return { answer, isDone: true };
    return { objection: `node ${dialer.fromId} is known at another address` };
  }
}

/** Only a node with a secret sends a nonce. */
function greetingWithNonce(to: NodeId, self: Self): HelloFrame {
  const hello = helloTo(to, self);
  if (self.secrets().accepted.length === 0) return hello;
  return { ...hello, nonce: self.randomBytes(nonceBytes) };
}

const hasNonce = ({ nonce }: HelloFrame): boolean => nonce?.length === nonceBytes;

/** Shorter and longer nonces are rejected. */
const nonceBytes = 32;

/** More proofs than this are not looked at. */
const secretsMax = 8;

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
function commonSecret(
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
    dialer.fromId,
    acceptor.fromId,
    dialer.clusterId,
    acceptor.clusterId,
    dialer.nonce ?? '',
    acceptor.nonce ?? '',
  ];
  return Buffer.concat(parts.flatMap((part) => withLength(Buffer.from(part))));
}

function withLength(bytes: Buffer): Buffer[] {
  const length = Buffer.alloc(4);
  length.writeUInt32BE(bytes.length);
  return [length, bytes];
}
