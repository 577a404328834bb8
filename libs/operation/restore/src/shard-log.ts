import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { GroupName } from '@kiwi/backup';
import { CheckpointStorage } from '@kiwi/checkpoint-storage';
import { randomUuid, release } from '@kiwi/kernel';
import type { Shard } from '@kiwi/sharding';
import { mayChangeSlots } from '@kiwi/state-machine';
import { bufferOf } from './buffer-of.ts';
import { firstCopyOf } from './find-commands.ts';
import type { FoundCommand } from './find-commands.ts';
import type { Route } from './locate.ts';
import { NewDataDirectory } from './new-data-directory.ts';
import { formatTime } from './restore-point.ts';
import { planTo, stateBefore } from './restore-source.ts';
import type { RestoreSource } from './restore-source.ts';
import type { RestoreWorld } from './restore-world.ts';
import { RestoredState } from './restored-state.ts';
import { isBusy, slotStateOf } from './slot-state.ts';
import type { SlotState, SlotStep } from './slot-state.ts';

/** What a replay of a log needs. */
export interface ReplayOptions {
  readonly world: RestoreWorld;
  /** See `RestoreOptions`. */
  readonly memoryBytes: number | null;
  /** The new data directory, which has room for a shard. Null: the one for temporary files. */
  readonly directory: string | null;
  onProgress(text: string): void;
}

/** How the slots of a shard have changed on a route. */
export interface SlotHistory {
  /** The state in the checkpoint. */
  readonly first: SlotState;
  readonly steps: readonly SlotStep[];
}

/** A checkpoint, and the entries that are applied to it. */
type Replay = Pick<Route, 'checkpoint' | 'log' | 'cut'>;

/** What is known of the commands from a checkpoint up to an entry. */
interface Span {
  readonly route: Replay;
  readonly lastIndex: number;
  /** Whatever was routed at this epoch has passed the gate. Null if slots may have changed. */
  readonly openEpoch: number | null;
  /** The entry and the `endCount` of each command that was turned back. It takes a replay. */
  turnedBack?: Set<string>;
}

/** The stored log of one Raft group. */
export class ShardLog {
  readonly group: GroupName;
  readonly source: RestoreSource;
  /** Such as `2`, or `2.1` for a later generation. It is null if the source has no other log. */
  readonly name: string | null;
  readonly #shape: Shard;
  readonly #options: ReplayOptions;
  /** Searches go backwards, so one replay answers most questions. */
  #span: Span | null = null;

  /** @param shape the founding shape, by which its state machine has applied the log */
  constructor(
    { group, source, name }: Pick<ShardLog, 'group' | 'source' | 'name'>,
    shape: Shard,
    options: ReplayOptions,
  ) {
    this.group = group;
    this.source = source;
    this.name = name;
    this.#shape = shape;
    this.#options = options;
  }

  /** Fetches the checkpoint into a new directory, and applies the log up to the moment. */
  async load(
    route: Replay,
    directory: string,
    memoryBytes: number | null,
    prepare: (state: RestoredState) => void = () => undefined,
  ): Promise<{ state: RestoredState; files: CheckpointStorage }> {
    const { world, onProgress } = this.#options;
    const prefix = this.name === null ? '' : `shard ${this.name}, `;
    let bytes = 0;
    await this.source.fetchCheckpoint(route.checkpoint, directory, (more) => {
      bytes += more;
      onProgress(`${prefix}checkpoint: ${Math.round(bytes / 1024 / 1024)} MiB`);
    });
    const { disk, clock } = world;
    const files = await CheckpointStorage.open({ directory, fileSystem: disk, clock, release });
    const state = new RestoredState(files, this.#shape, world, memoryBytes);
    prepare(state);
    await state.replay(this.source, route, () =>
      onProgress(`${prefix}log: up to ${formatTime(state.timeMs)}`),
    );
    return { state, files };
  }

  /** Some steps depend on the data, so it replays a route on which slots may change. */
  async historyOf(route: Replay): Promise<SlotHistory> {
    const first = await this.#stateAtStart(route);
    let steps: readonly SlotStep[] = [];
    if (await this.#isSettled(first, route)) return { first, steps };
    await this.#inspect(route, (state) => (steps = state.recordSteps()));
    return { first, steps };
  }

  /** Whether a command has not run here, because its slots were moving. */
  async wasTurnedBack(command: FoundCommand): Promise<boolean> {
    const span = await this.#spanWith(command.index);
    if (span === null || span.openEpoch === command.epoch) return false;
    // Only the first copy of a write meets the gate.
    const { index, endCount } = await firstCopyOf(this.source, command);
    const own = await this.#spanWith(index);
    if (own === null) return false;
    own.turnedBack ??= await this.#turnedBackIn(own);
    return own.turnedBack.has(`${index}:${endCount}`);
  }

  /** Null for an entry that no checkpoint leads to. A restore refuses that entry. */
  async #spanWith(index: number): Promise<Span | null> {
    const known = this.#span;
    if (known !== null && index > known.route.checkpoint.index && index <= known.lastIndex) {
      return known;
    }
    const plan = await planTo(this.source, (checkpoint) => checkpoint.index < index, index);
    if (plan === null || (plan.log.at(-1)?.lastIndex ?? 0) < index) return null;
    const cut: Route['cut'] = (entries) => entries.filter((entry) => entry.index <= index);
    const route = { ...plan, cut };
    const first = await this.#stateAtStart(route);
    const isOpen = first.slots.length > 0 && (await this.#isSettled(first, route));
    return (this.#span = { route, lastIndex: index, openEpoch: isOpen ? first.epoch : null });
  }

  async #turnedBackIn({ route, lastIndex }: Span): Promise<Set<string>> {
    const turnedBack = new Set<string>();
    await this.#inspect(route, (state) => {
      // The user may be undoing a command that never ends.
      state.rehearsedIndex = lastIndex;
      state.onTurnedBack((index, endCount) => turnedBack.add(`${index}:${endCount}`));
    });
    return turnedBack;
  }

  async #stateAtStart(route: Replay): Promise<SlotState> {
    const before = await stateBefore(this.source, route.checkpoint);
    if (!before.paged.includes('slots.strays')) return slotStateOf(before, this.#shape);
    return this.#inspect({ ...route, log: [] });
  }

  /** Whether the whole route keeps the state in which it begins. */
  async #isSettled(first: SlotState, { checkpoint, log, cut }: Replay): Promise<boolean> {
    if (isBusy(first)) return false;
    for await (const entries of this.source.entries(log, checkpoint.index)) {
      const wanted = cut(entries);
      if (wanted.some(({ data }) => mayChangeSlots(bufferOf(data), first.epoch))) return false;
      if (wanted.length < entries.length) break;
    }
    return true;
  }

  /** Replays a route for the listeners that `prepare` sets, and keeps only its slots. */
  async #inspect(route: Replay, prepare?: (state: RestoredState) => void): Promise<SlotState> {
    const { world, memoryBytes, directory } = this.#options;
    const path = directory ?? join(tmpdir(), `kiwi-restore-${randomUuid(world.random)}`);
    const scratch = await NewDataDirectory.create(path, world);
    try {
      const loaded = await this.load(route, scratch.checkpointDirectory, memoryBytes, prepare);
      await loaded.files.close();
      return loaded.state.slotState;
    } finally {
      await (directory === null ? world.disk.removeAll(path) : scratch.abandon());
    }
  }
}
