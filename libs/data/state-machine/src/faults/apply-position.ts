// A second thread loads this file, so it imports nothing.

/** The cells of the shared memory. The name of the command follows them. */
const stepAt = 0;
const indexAt = 1;
const seedAt = 2;
const numberAt = 3;
const cellCount = 4;
const nameBytesMax = 32;

/** The expiry of a field counts as a command with this name. */
export const fieldExpiry = 'field expiry';

export const stuckEntryAdvice =
  'See "A command that stops the cluster" in docs/operating/recovery.md.';

/**
 * Names one command in the log: its entry, its number among the commands that the entry runs, and
 * the entry's seed. The seed keeps it from matching in another shard or in a restored cluster.
 */
export function commandId(index: number, number: number, seed: number): string {
  return `${index}-${number}-${seed.toString(16).padStart(8, '0')}`;
}

/**
 * Which entry and which command the state machine is applying. It is in shared memory, so that
 * another thread can read it while a command never returns.
 */
export class ApplyPosition {
  readonly memory: SharedArrayBuffer;
  // Plain private fields, because they are used for every command.
  private readonly cells: Float64Array;
  private readonly nameBytes: Uint8Array;
  private name = '';
  private steps = 0;
  private commands = 0;

  /** @param memory of the position in another thread */
  constructor(memory = new SharedArrayBuffer(8 * cellCount + nameBytesMax)) {
    this.memory = memory;
    this.cells = new Float64Array(memory, 0, cellCount);
    this.nameBytes = new Uint8Array(memory, 8 * cellCount);
  }

  /** Differs whenever the state machine has made progress. Null while it applies nothing. */
  get progress(): string | null {
    return this.cells[stepAt] === 0 ? null : `${this.cells[stepAt]} ${this.id}`;
  }

  get index(): number {
    return this.cells[indexAt] as number;
  }

  /** The {@link commandId} of the running command. Null outside of logged commands. */
  get id(): string | null {
    const number = this.cells[numberAt] as number;
    return number === 0 ? null : commandId(this.index, number, this.cells[seedAt] as number);
  }

  /** The name of the running command, in upper case. */
  get command(): string {
    const name = String.fromCharCode(...this.nameBytes.filter((byte) => byte !== 0));
    return name.replace('|', ' ').toUpperCase();
  }

  /** Names the position for a message: "the command 12-3-00c0ffee (MSET) of log entry 12". */
  describe(): string {
    const { id, index, command } = this;
    const entry = `log entry ${index}`;
    return id === null ? entry : `the command ${id} (${command}) of ${entry}`;
  }

  /** What the operator can do if the node does not get past this position. */
  advice(): string {
    const { id, command } = this;
    const loss = command === fieldExpiry.toUpperCase() ? ', which deletes the whole hash' : '';
    const forAll =
      id === null
        ? 'restore a backup to the moment before this entry'
        : `start them with --skip-commands ${id}${loss}`;
    return (
      'If the node lacks memory, give it more. ' +
      `If that does not help and all members stop here, ${forAll}. ${stuckEntryAdvice}`
    );
  }

  /** The state machine takes the next entry, which may also continue an earlier one. */
  stepBegins(): void {
    this.cells[stepAt] = ++this.steps;
  }

  stepsEnd(): void {
    this.cells[stepAt] = 0;
  }

  entryBegins(index: number, seed: number): void {
    this.cells[indexAt] = index;
    this.cells[seedAt] = seed;
    this.cells[numberAt] = 0;
    this.commands = 0;
  }

  /** @param isContinued whether the command has paused before, so that it keeps its number */
  commandBegins(name: string, isContinued: boolean): void {
    this.workBegins(name, isContinued ? this.commands : ++this.commands);
  }

  /** Gives an id to work that no command causes. The numbers of the commands stay as they are. */
  workBegins(name: string, number: number): void {
    this.cells[numberAt] = number;
    if (name === this.name) return;
    const { nameBytes } = this;
    const end = Math.min(nameBytesMax, Math.max(name.length, this.name.length));
    for (let i = 0; i < end; i++) nameBytes[i] = i < name.length ? name.charCodeAt(i) : 0;
    this.name = name;
  }

  commandEnds(): void {
    this.cells[numberAt] = 0;
  }
}
