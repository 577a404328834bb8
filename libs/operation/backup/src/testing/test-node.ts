import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { RaftError } from '@kiwi/raft-core';
import type { Entry, LogIndex, Term } from '@kiwi/raft-core';
import type { BackupSource, CheckpointFile, HeldCheckpoint } from '../copy/backup-source.ts';
import type { CommandTerm } from '../format/history.ts';
import type { Progress } from '../format/progress.ts';

/** The time of an entry in a `TestNode`. */
export const timeOfIndex = (index: LogIndex): number => 1_800_000_000_000 + index * 1000;

/** A node whose entries are texts. Its checkpoints have a file for each, and a changing one. */
export class TestNode implements BackupSource {
  clusterId: string;
  isLeader = true;
  /** Whether a majority still follows it. */
  isConfirmed = true;
  /** The time since the last write. */
  idleMs = 0;
  firstIndex = 1;
  entries: Entry[] = [];
  lineage: CommandTerm[] = [];
  term = 1;
  firstTerm = 1;
  readonly #directory: string;
  #checkpoint: Omit<HeldCheckpoint, 'release'> | null = null;
  /** The files with these names fail their check. */
  readonly damaged = new Set<string>();
  #files: CheckpointFile[] = [];
  #saving = Promise.resolve();
  /** How many checkpoints are in use. */
  held = 0;

  constructor(directory: string, clusterId = 'one') {
    this.#directory = directory;
    this.clusterId = clusterId;
  }

  get lastIndex(): LogIndex {
    return this.entries.at(-1)?.index ?? this.firstIndex - 1;
  }
  get appliedIndex(): LogIndex {
    return this.lastIndex;
  }

  write(...texts: readonly string[]): void {
    for (const text of texts) {
      const index = this.lastIndex + 1;
      const { term } = this;
      this.entries.push({ index, term, kind: 'command', data: Buffer.from(text) });
      const begun = this.lineage.at(-1)?.term === term ? this.lineage.pop() : undefined;
      const { id = crc32(text), firstIndex = index } = begun ?? {};
      this.lineage.push({ term, id, firstIndex, lastIndex: index });
    }
  }

  /** A process that leads the next term with a copy of these data, as after a restart. */
  restarted(directory: string): TestNode {
    const next = new TestNode(directory, this.clusterId);
    next.firstIndex = this.firstIndex;
    next.entries = [...this.entries];
    next.lineage = [...this.lineage];
    next.term = next.firstTerm = this.term + 1;
    const index = this.lastIndex + 1;
    next.entries.push({ index, term: next.term, kind: 'noop', data: Buffer.alloc(0) });
    return next;
  }

  termAt(index: LogIndex): Term | null {
    return this.entries.find((entry) => entry.index === index)?.term ?? null;
  }

  read(from: LogIndex, to: LogIndex): Promise<readonly Entry[]> {
    if (from < this.firstIndex)
      return Promise.reject(new RaftError('RAFT_COMPACTED', `entry ${from} is compacted`));
    return Promise.resolve(this.entries.filter(({ index }) => index >= from && index <= to));
  }

  timeOf({ index }: Entry): number {
    return timeOfIndex(index);
  }

  confirmProgress(): Promise<Progress | null> {
    const index = this.lastIndex;
    const timeMs = timeOfIndex(index) + this.idleMs;
    return Promise.resolve(this.isConfirmed ? { index, timeMs } : null);
  }

  checkpoint(): HeldCheckpoint | null {
    if (this.#checkpoint === null) return null;
    this.held++;
    return {
      ...this.#checkpoint,
      release: () => {
        this.held--;
        return Promise.resolve();
      },
    };
  }

  /** As in a real node, checkpoints are made one at a time, and their files never change. */
  save(): Promise<void> {
    return (this.#saving = this.#saving.then(() => this.#save()));
  }

  async #save(): Promise<void> {
    const index = this.lastIndex;
    if (this.#checkpoint?.index === index) return;
    const term = this.termAt(index) ?? this.term;
    await mkdir(this.#directory, { recursive: true });
    await this.#addFile(`segment-${index}`, `the data up to ${index} `.repeat(100));
    const segments = this.#files.filter(({ name }) => name.startsWith('segment'));
    this.#files = [...segments];
    await this.#addFile(`manifest-${index}`, segments.map(({ name }) => name).join(' '));
    this.#checkpoint = { index, term, timeMs: timeOfIndex(index), files: [...this.#files] };
  }

  /** Removes the log up to an index. */
  compact(index: LogIndex): void {
    this.entries = this.entries.filter((entry) => entry.index > index);
    this.firstIndex = index + 1;
  }

  async #addFile(name: string, text: string): Promise<void> {
    const path = join(this.#directory, name);
    await writeFile(path, text);
    const open = async () => {
      const content = await readFile(path);
      return {
        read: async (target: Uint8Array, position: number) => content.copy(target, 0, position),
        close: () => Promise.resolve(),
      };
    };
    const verify = () =>
      this.damaged.has(name) ? Promise.reject(new Error(`${name} is damaged`)) : Promise.resolve();
    const others = this.#files.filter((file) => file.name !== name);
    this.#files = [...others, { name, path, bytes: Buffer.byteLength(text), open, verify }];
  }
}
