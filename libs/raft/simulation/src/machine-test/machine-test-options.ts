import type { SeededRandom } from '@kiwi/kernel/testing';
import { ViolationError } from '../check/violation-error.ts';
import type { TestedStateMachine } from './tested-member.ts';

export interface MachineTestOptions<M extends TestedStateMachine = TestedStateMachine> {
  /**
   * Creates the state machine of a member, again at each restart. A state on disk belongs in a
   * folder with this name, below one that is empty at the beginning of the test.
   */
  readonly stateMachine: (name: string) => M | Promise<M>;
  /** Draws a command. Their numbers begin with 1 in each run. */
  readonly command: (random: SeededRandom, number: number) => Uint8Array;
  /** It is called and awaited when the process of a member ends. */
  readonly close?: (machine: M) => unknown;
  /** Shows a command in a report. Default: as text, or else as hexadecimal digits. */
  readonly describe?: (command: Uint8Array) => string;
  /** The seed of the first run. Each further run has the next one. Default 1. */
  readonly seed?: number;
  /** Default 10. */
  readonly runs?: number;
  /** The approximate number of commands in each run. Default 100. */
  readonly commands?: number;
}

/** What the runs of a passed test have done in all. */
export interface MachineTestReport {
  runs: number;
  commands: number;
  restarts: number;
  restores: number;
}

/** Members differ although they got the same commands, or a state machine has thrown. */
export class DivergenceError extends ViolationError {
  /** The option `seed` that repeats the run. */
  readonly seed: number;
  /** The position of the command, from 1. It is 0 if the states differ from the beginning. */
  readonly commandNumber: number;
  readonly command: Uint8Array | null;

  constructor(
    message: string,
    place: Pick<DivergenceError, 'seed' | 'commandNumber' | 'command'>,
    options?: { readonly cause: unknown },
  ) {
    super('state-machine-safety', message, options);
    this.seed = place.seed;
    this.commandNumber = place.commandNumber;
    this.command = place.command;
  }
}
