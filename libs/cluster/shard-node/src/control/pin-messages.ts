import { flag, integer, message, oneOf, orNull, repeated, text } from './json-shape.ts';

// The messages about pinned databases in `proto/kiwi/shard/v1/control.proto`.

export interface PinnedState {
  readonly databases: readonly number[];
  readonly count: number;
  readonly epoch: number;
}

export interface PinRequest {
  readonly database: number;
  readonly isPinned: boolean;
}

export interface PinFailure {
  readonly reason: 'refused' | 'change_in_progress' | 'indeterminate';
  readonly message: string;
}

export interface PinOutcome {
  readonly databases: readonly number[];
  readonly failure: PinFailure | null;
}

export interface PinnedOffer {
  readonly serial: number;
  readonly after: number;
  readonly databases: readonly number[];
}

export interface PinnedReceipt {
  readonly epoch: number;
  readonly refusal: string | null;
}

const databases = repeated(integer);

export const pinnedState = message<PinnedState>({ databases, count: integer, epoch: integer });
export const pinRequest = message<PinRequest>({ database: integer, isPinned: flag });

const failure = message<PinFailure>({
  reason: oneOf('refused', 'change_in_progress', 'indeterminate'),
  message: text,
});

export const pinOutcome = message<PinOutcome>({ databases, failure: orNull(failure) });
export const pinnedOffer = message<PinnedOffer>({ serial: integer, after: integer, databases });
export const pinnedReceipt = message<PinnedReceipt>({ epoch: integer, refusal: orNull(text) });
