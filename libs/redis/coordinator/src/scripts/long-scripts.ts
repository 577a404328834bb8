/**
 * A long script runs in steps, so that heartbeats go out between them and SCRIPT KILL can end it.
 * The log decides how far it runs.
 *
 * Steps:
 *
 * 1. The script pauses after a fixed amount of work, which every node counts alike. The state
 *    machine keeps it, and holds back the entries that come after it.
 * 2. At the end of the turn, the leader appends an entry that lets it go on to its next pause. If
 *    the script has written and the memory is used up, the entry stops it instead.
 * 3. For SCRIPT KILL, a node asks the leader to append an entry with the script's number. It asks
 *    again until the log has decided, and only then answers its client.
 * 4. When the script has ended, the entries that were held back are applied in their order.
 *
 * A script that only reads begins outside the log. If it takes long, `LongReads` moves it there.
 *
 * Invariants:
 *
 * - Only an entry continues or ends a script. So all nodes end it at the same point, and a restart
 *   repeats the same steps. The local clock decides only when other clients get `-BUSY`.
 * - No other command sees the state in the middle of a script, and no checkpoint begins there.
 * - A kill names its script, so a late one cannot end the next. It has no effect on a script that
 *   has written by the time the kill is applied.
 * - A leader continues a script only when its last entry for one is applied. A new leader needs to
 *   know nothing but that the state machine is paused.
 */
import type { CommandError } from '@kiwi/commands';
import type { MemoryGuard } from '@kiwi/memory';
import { encodeScriptEntry, killErrorOf } from '@kiwi/state-machine';
import type { KillOutcome, RunningScript, ScriptOrder } from '@kiwi/state-machine';
import type { Clocks } from '../clock/clocks.ts';
import type { Host } from '../cluster/host.ts';
import { peerMessage } from '../messages/catalog.ts';
import type { WriteLane } from '../lanes/write-lane.ts';

export interface LongScriptsHost extends Host<
  'clock' | 'stateMachine' | 'consensus' | 'peers' | 'server' | 'turn'
> {
  /** The leader's clock. */
  readonly clocks: Pick<Clocks, 'now' | 'pace'>;
  readonly memory: MemoryGuard;
  readonly writes: WriteLane;
}

/** As in Redis, the text names the command that can kill the script. */
export function busyErrorOf({ functionName }: RunningScript): string {
  const kind = functionName === null ? 'SCRIPT' : 'FUNCTION';
  return `BUSY Redis is busy running a script. You can only call ${kind} KILL or SHUTDOWN NOSAVE.`;
}

/** A client that waits until the log has decided about killing a script. */
interface Kill {
  readonly script: number;
  readonly decided: (error: CommandError | null) => void;
}

export class LongScripts {
  readonly #host: LongScriptsHost;
  /** The last entry that this node appended as leader of a term. */
  #appended = { term: 0, index: 0 };
  #running: RunningScript | null = null;
  #sinceMs = 0;
  #kills: Kill[] = [];

  constructor(host: LongScriptsHost) {
    this.#host = host;
    const { stateMachine } = host;
    stateMachine.onPause(() => this.#paused());
    stateMachine.onKill((script, outcome) => this.#decided(script, outcome));
  }

  /** The script that has paused in the middle, or null. All later commands wait for it. */
  get running(): RunningScript | null {
    return this.#running;
  }

  /** The time for which the script has been running. */
  get runningMs(): number {
    return this.#host.clock.now() - this.#sinceMs;
  }

  /** The error that other clients get while a script runs for long, or null. */
  get busyError(): string | null {
    if (this.#running === null) return null;
    const afterMs = this.#host.server().busyAfterMs;
    return afterMs > 0 && this.runningMs >= afterMs ? busyErrorOf(this.#running) : null;
  }

  /** An entry has paused, went on, or ended. */
  #paused(): void {
    const { clock, turn, stateMachine, writes } = this.#host;
    const running = stateMachine.scripts?.control.running ?? null;
    if (running !== null && running !== this.#running) this.#sinceMs = clock.now();
    this.#running = running;
    // The batches in flight make progress, though none of them was applied.
    writes.progressed(clock.now());
    turn.schedule();
  }

  /** On the leader, lets a paused entry go on. Call it at the end of each turn. */
  resume(): void {
    const { stateMachine, consensus, memory } = this.#host;
    if (!stateMachine.isPaused || stateMachine.skips.isHolding) return;
    const { term, index } = this.#appended;
    const isUnderWay = term === consensus.raft.term && stateMachine.appliedIndex < index;
    if (isUnderWay || !this.#host.clocks.pace.admits()) return;
    const hasWritten = this.#running?.host.hasWritten === true;
    this.#append(hasWritten && memory.isUsedUp ? 'stop' : 'continue');
  }

  /**
   * Kills the running script, wherever its client is. Resolves when all nodes agree: with null, or
   * with the reason why it goes on.
   */
  kill(): Promise<CommandError | null> {
    const running = this.#running;
    if (running === null) return Promise.resolve(killErrorOf('notRunning'));
    if (running.host.hasWritten) return Promise.resolve(killErrorOf('hasWritten'));
    return new Promise((decided) => {
      this.#kills.push({ script: running.number, decided });
      this.#ask(running.number);
    });
  }

  /** The log has decided about killing a script. */
  #decided(script: number, outcome: KillOutcome): void {
    const kills = this.#kills.filter((kill) => kill.script === script);
    this.#kills = this.#kills.filter((kill) => kill.script !== script);
    for (const kill of kills) kill.decided(killErrorOf(outcome));
  }

  /** Another node asks to kill a script. */
  killAsked(script: number): void {
    if (this.#running?.number === script) this.#append(script);
  }

  /** Call it ten times a second. Entries and messages may have been lost. */
  refresh(): void {
    if (this.#host.stateMachine.isPaused) this.#host.turn.schedule();
    for (const script of new Set(this.#kills.map((kill) => kill.script))) {
      if (this.#running?.number === script) this.#ask(script);
      else this.#decided(script, 'notRunning');
    }
  }

  #ask(script: number): void {
    const { consensus, peers } = this.#host;
    const { leader } = consensus;
    if (consensus.isLeader) this.#append(script);
    else if (leader !== null) {
      peers.send(leader, ...peerMessage.killScript.of({ script }));
    }
  }

  #append(order: ScriptOrder): void {
    const { consensus, clocks } = this.#host;
    const { isLeader, raft } = consensus;
    if (!isLeader || raft.offer([encodeScriptEntry(order, clocks.now())]) !== 'accepted') return;
    this.#appended = { term: raft.term, index: raft.status.lastIndex };
  }
}
