import { CheckpointView } from './checkpoint-view.ts';
import { manifestName } from './files/file-names.ts';
import type { ReadableFile } from './files/file-system.ts';
import type { Generation } from './generation.ts';
import { scanPages } from './segments/page-scanner.ts';
import type { Segment } from './segments/segment.ts';
import type { StorageCore } from './storage-core.ts';

export interface HeldFile {
  readonly name: string;
  readonly path: string;
  readonly bytes: number;
  /** Opens it on the file system of the storage. */
  readonly open: () => Promise<ReadableFile>;
  /** Reads the pages that the checkpoint has in this file, and rejects if one is damaged. */
  readonly verify: () => Promise<void>;
}

/** The files of one checkpoint. A directory with copies of them can be opened as a storage. */
export class HeldFiles {
  readonly meta: Uint8Array;
  readonly header: Uint8Array;
  readonly files: readonly HeldFile[];
  readonly #core: StorageCore;
  readonly #view: CheckpointView;
  readonly #manifest: string;
  #isReleased = false;

  constructor(core: StorageCore, generation: Generation) {
    const { manifest } = generation;
    const { files } = core;
    this.#core = core;
    this.#view = new CheckpointView(core, generation);
    this.#manifest = manifestName(manifest.number);
    files.pin(this.#manifest);
    this.meta = manifest.meta;
    this.header = manifest.header;
    const held = (name: string, bytes: number, segments: readonly Segment[]) => {
      const path = files.path(name);
      const verify = async (): Promise<void> => {
        const batches = scanPages(core, segments, manifest.number, { reusesMemory: true });
        while ((await batches.next()).done !== true);
      };
      return { name, path, bytes, verify, open: () => files.fileSystem.open(path) };
    };
    this.files = [
      ...manifest.segments.map((segment) => held(segment.name, segment.bytes, [segment])),
      held(this.#manifest, files.sizeOf(this.#manifest), []),
    ];
  }

  /** A second call has no effect. */
  async release(): Promise<void> {
    if (this.#isReleased) return;
    this.#isReleased = true;
    await this.#view.release();
    await this.#core.files.unpin(this.#manifest);
  }
}
