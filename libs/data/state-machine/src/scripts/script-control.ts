import { CommandError } from '@kiwi/commands';
import type { ReplySink } from '@kiwi/resp-protocol';
import { budgetSpent } from '@kiwi/scripting';
import type { ScriptVm } from '@kiwi/scripting';
import { commandPaused } from '../command-paused.ts';
import { scriptUnitsMax } from '../script-work.ts';
import type { ScriptWork } from '../script-work.ts';
import type { ScriptCommandsHost } from './script-commands-host.ts';

/** What became of an attempt to kill a script. */
export type KillOutcome = 'killed' | 'hasWritten' | 'notRunning';

/** A script that has paused in the middle. */
export interface RunningScript {
  /** Identifies the script: the index of the log entry with which it paused for the first time. */
  readonly number: number;
  /** The name of a function. Null: a script of EVAL or EVALSHA. */
  readonly functionName: string | null;
  /** The command that runs it. */
  readonly args: readonly string[];
  readonly host: ScriptCommandsHost;
}

/** Continues the script that has paused, or ends it. */
export class ScriptControl {
  readonly #vm: () => ScriptVm;
  readonly #work: ScriptWork;
  #running: RunningScript | null = null;
  #units = 0;
  /** The error that ends the script when it is called again, or null. */
  #ending: string | null = null;

  constructor(vm: () => ScriptVm, work: ScriptWork) {
    this.#vm = vm;
    this.#work = work;
  }

  /** The script that has paused, or null. */
  get running(): RunningScript | null {
    return this.#running;
  }

  /** A script has paused for the first time, after this work. */
  paused(script: RunningScript, units: number): void {
    this.#running = script;
    this.#units = units;
    this.#ending = null;
  }

  /**
   * Continues the paused script. Returns false if there is none.
   * @throws commandPaused when it pauses again
   */
  continue(reply: ReplySink): boolean {
    if (this.#running === null) return false;
    const vm = this.#vm();
    try {
      if (this.#ending !== null) vm.stop(this.#ending, reply);
      else if (this.#units >= scriptUnitsMax) vm.stop(`ERR ${budgetSpent}`, reply);
      else {
        const units = vm.resume(reply);
        this.#units += units;
        this.#work.done(true, units);
        if (vm.isPaused) throw commandPaused;
      }
    } finally {
      if (!vm.isPaused) this.#running = null;
    }
    return true;
  }

  /** Ends the script when it is called again, unless it has written. */
  kill(number: number): KillOutcome {
    if (this.#running?.number !== number) return 'notRunning';
    if (this.#running.host.hasWritten) return 'hasWritten';
    this.#ending = 'ERR Script killed by user with SCRIPT KILL...';
    return 'killed';
  }

  /** Ends the script when it is called again, because memory is full. */
  stop(): void {
    this.#ending = 'OOM the script used up the memory.';
  }

  /** Forgets the script, because the state has been replaced by a later one. */
  forget(): void {
    if (this.#running !== null) this.#vm().abandon();
    this.#running = null;
  }
}

/** The error for the client that asked to kill a script, or null. */
export function killErrorOf(outcome: KillOutcome): CommandError | null {
  if (outcome === 'killed') return null;
  return new CommandError(
    outcome === 'notRunning'
      ? 'NOTBUSY No scripts in execution right now.'
      : 'UNKILLABLE Sorry the script already executed write commands against the dataset. You can either wait the script termination or kill the server in a hard way using the SHUTDOWN NOSAVE command.',
  );
}
