// The messages of `proto/kiwi/shard/v1/control.proto` with which slots move.
import type { Ownership, SlotRange, SlotRanges } from '@kiwi/sharding';
import { ownership, slotRange } from './control-messages.ts';
import { flag, integer, message, repeated, text } from './json-shape.ts';

export interface SlotState {
  readonly ownership: Ownership;
  readonly isBusy: boolean;
}

export interface MoveRequest {
  readonly to: number;
  readonly slots: SlotRanges;
  readonly allowsPause: boolean;
}

export interface MovedSlots {
  readonly ownership: Ownership;
  readonly keys: number;
  readonly bytes: number;
  /** The slots that were left alone because of their size. */
  readonly heavy: readonly number[];
}

export interface MoveOffer {
  readonly bytes: number;
  readonly listsScripts: boolean;
}

export interface MoveConsent {
  readonly ownership: Ownership;
  readonly scripts: readonly string[];
}

export interface SentScripts {
  readonly kind: string;
  readonly sources: readonly string[];
}

interface NamedMove {
  readonly from: number;
  readonly number: number;
}

export interface SentPieces extends NamedMove, SlotRange {
  readonly basis: number;
  readonly index: number;
  readonly isLast: boolean;
  readonly contents: readonly string[];
}

export interface MoveActivation extends NamedMove {
  readonly after: number;
  readonly clockMs: number;
  readonly ms: number;
  readonly seq: number;
}

export interface MoveCancellation extends NamedMove {
  readonly basis: number;
  readonly after: number;
}

export interface SentStray extends NamedMove {
  readonly db: number;
  readonly args: readonly string[];
}

const namedMove = { from: integer, number: integer };

export const knownEpoch = message<{ readonly epoch: number }>({ epoch: integer });

export const slotState = message<SlotState>({ ownership, isBusy: flag });

export const moveRequest = message<MoveRequest>({
  to: integer,
  slots: repeated(slotRange),
  allowsPause: flag,
});

export const movedSlots = message<MovedSlots>({
  ownership,
  keys: integer,
  bytes: integer,
  heavy: repeated(integer),
});

export const moveOffer = message<MoveOffer>({ bytes: integer, listsScripts: flag });

export const moveConsent = message<MoveConsent>({ ownership, scripts: repeated(text) });

export const sentScripts = message<SentScripts>({ kind: text, sources: repeated(text) });

export const sentPieces = message<SentPieces>({
  ...{ ...namedMove, first: integer, last: integer, basis: integer, index: integer },
  ...{ isLast: flag, contents: repeated(text) },
});

export const moveActivation = message<MoveActivation>({
  ...{ ...namedMove, after: integer, clockMs: integer },
  ...{ ms: integer, seq: integer },
});

export const moveCancellation = message<MoveCancellation>({
  ...namedMove,
  basis: integer,
  after: integer,
});

export const sentStray = message<SentStray>({ ...namedMove, db: integer, args: repeated(text) });
