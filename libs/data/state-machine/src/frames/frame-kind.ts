import type { DataCommand } from '@kiwi/commands';
import { encodeCommand } from '@kiwi/resp-protocol';
import type { BatchOrigin } from '../entry/batch-header.ts';
import type { GatedCall } from '../moves/slot-gate.ts';
import type { RewindableReply } from '../rewindable-reply.ts';
import type { Field } from './fields.ts';
import type { EncodedFrame, Frame, FrameSource } from './frame-source.ts';
import type { WritableState } from './writable-state.ts';

/** Frames that run as one step: no waiter is served between them. Groups do not nest. */
export interface Group {
  readonly count: number;
  /** Whether its commands need not ask the `SlotGate` one by one. */
  readonly isAdmitted?: boolean;
  /** Runs each command of the group instead of `RunningBatch.write`. */
  readonly run?: (command: DataCommand, args: readonly string[], db: number) => void;
  readonly end?: () => void;
}

/** What a frame sees of its batch. */
export interface RunningBatch {
  readonly origin: BatchOrigin;
  readonly source: Pick<FrameSource, 'reply' | 'skip' | 'insert'>;
  /** Checks the stamp and the slots of the next frames. With false, they are left out. */
  admits(count: number, guards?: readonly GatedCall[]): boolean;
  /** Makes the next frames a group. */
  group(group: Group): void;
  /** Runs a command in the ordinary way. */
  write(command: DataCommand, args: readonly string[], db: number): void;
}

/** Where a frame is applied. A frame with an outcome names its type here. */
export interface Place<Outcome = never> {
  readonly batch: RunningBatch;
  readonly frame: Frame;
  /** Calls `Frame.onOutcome`, and so does nothing on the other members. */
  readonly tell: (outcome: Outcome) => void;
}

interface Declaration<Values, Outcome> {
  /** No command has such a name, so clients cannot send the frame. */
  readonly name: `KIWI.${string}`;
  /** The fields in the order of their arguments. */
  readonly fields: { readonly [Name in keyof Values]: Field<Values[Name]> };
  /** The keys that it looks up, so that they can come from disk beforehand. */
  readonly keys?: (values: NoInfer<Values>) => readonly string[];
  /** A restore does not cut the log between the frame and this many behind it. */
  readonly binds?: (values: NoInfer<Values>) => number;
  /** The command of a client that it stands for, so that a restore can end before that. */
  readonly call?: (values: NoInfer<Values>) => readonly string[];
  /** Runs on every member, and in every replay. */
  readonly apply: (state: WritableState, values: NoInfer<Values>, place: Place<Outcome>) => void;
}

type OutcomeListener<Outcome> = (outcome: Outcome, reply: RewindableReply | null) => void;

const ignore = (): void => undefined;

/** A kind of frame that the log holds between commands. `all-frames.ts` lists them. */
export class FrameKind<Values, Outcome = never> {
  readonly name: string;
  readonly #declaration: Declaration<Values, Outcome>;
  readonly #fields: readonly { name: keyof Values; field: Field<Values[keyof Values]> }[];

  constructor(declaration: Declaration<Values, Outcome>) {
    this.name = declaration.name;
    this.#declaration = declaration;
    const names = Object.keys(declaration.fields) as (keyof Values)[];
    this.#fields = names.map((name) => ({ name, field: declaration.fields[name] }));
  }

  /** Returns a frame to submit. `onOutcome` is called inside `apply`. */
  of(values: Values, db = 0, onOutcome: OutcomeListener<Outcome> = ignore): EncodedFrame {
    let args = [this.name];
    for (const { name, field } of this.#fields) {
      const written = field.write(values[name]);
      if (typeof written === 'string') args.push(written);
      else args = args.concat(written);
    }
    return { command: null, args, db, frame: encodeCommand(args), onOutcome };
  }

  read(args: readonly string[]): Values {
    const values = {} as Values;
    let at = 1;
    for (const { name, field } of this.#fields) values[name] = field.read(args, at++);
    return values;
  }

  /** @param args the first few of `argumentCount` arguments, with the name */
  accepts(args: readonly string[], argumentCount: number): boolean {
    const fields = this.#fields;
    const restMin = fields.at(-1)?.field.restMin;
    const restCount = argumentCount - fields.length;
    if (restMin === undefined ? restCount !== 1 : restCount < restMin) return false;
    return args.every((arg, at) => at === 0 || fields[at - 1]?.field.accepts?.(arg) !== false);
  }

  keys(args: readonly string[]): readonly string[] {
    return this.#declaration.keys?.(this.read(args)) ?? [];
  }

  binds(args: readonly string[]): number {
    return this.#declaration.binds?.(this.read(args)) ?? 0;
  }

  /** @param allArguments is asked only if the frame stands for a command */
  call(allArguments: () => readonly string[]): readonly string[] | null {
    return this.#declaration.call?.(this.read(allArguments())) ?? null;
  }

  apply(state: WritableState, frame: Frame, batch: RunningBatch): void {
    const tell = (outcome: Outcome) => frame.onOutcome?.(outcome, batch.source.reply);
    this.#declaration.apply(state, this.read(frame.args), { batch, frame, tell });
  }
}
