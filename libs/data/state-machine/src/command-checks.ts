import type { DataCommand } from '@kiwi/commands';
import type { ApplyPosition } from './faults/apply-position.ts';
import type { SkippedCommands } from './faults/skipped-commands.ts';

const skippedError = 'ERR The operator of the cluster has skipped this command';

/** A part of the state that refuses commands at times. */
interface Refuser {
  /** A field, because it is read for every command. */
  readonly isRefusing: boolean;
  refusalOf(command: DataCommand, args: readonly string[]): string | null;
}

interface CheckedState {
  readonly followed: Refuser;
  readonly resharding: Refuser;
  readonly skips: Pick<SkippedCommands, 'affectsEntry' | 'skips'>;
}

/** Says why a command must not run on the present state, as an error line. Null: it may. */
export class CommandChecks {
  private readonly state: CheckedState;
  private isFrozen = false;

  constructor(state: CheckedState) {
    this.state = state;
  }

  refusalOf(command: DataCommand, args: readonly string[]): string | null {
    const { followed } = this.state;
    return followed.isRefusing ? followed.refusalOf(command, args) : null;
  }

  refusalInLog(command: DataCommand, args: readonly string[], at: ApplyPosition): string | null {
    const { skips, resharding } = this.state;
    if (skips.affectsEntry && skips.skips(at.id ?? '', at.command, args)) return skippedError;
    const refusal = this.refusalOf(command, args);
    if (refusal !== null) return refusal;
    // A write with a ticket asks the gate by itself, before it runs its calls.
    if (this.isFrozen) return command.name === 'once' ? null : 'ERR';
    return resharding.isRefusing ? resharding.refusalOf(command, args) : null;
  }

  /** Refuses all logged commands from now on, for a restore that only rehearses its entries. */
  freeze(): void {
    this.isFrozen = true;
  }
}
