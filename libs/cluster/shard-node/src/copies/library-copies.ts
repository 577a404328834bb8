import { flag, integer, message, orNull, repeated, rpc, text } from '@kiwi/rpc';
import type { ValueOf } from '@kiwi/rpc';
import { librariesCopyFrame } from '@kiwi/state-machine';
import type { CopiedKind, CopyingNode } from './shard-copies.ts';
import { checkTakesCopies } from './shard-copies.ts';

/** The libraries may be larger than one call can be. */
const pieceBytes = 512 * 1024;
/** Libraries may take 128 MiB together, but those of release 0.2 had no limit. */
const copyBytesMax = 256 * 1024 * 1024;

const libraryPiece = message({
  version: integer,
  /** The version that the receiver must have. With null, the copy replaces all libraries. */
  since: orNull(integer),
  deleted: repeated(text),
  /** The length of the code of each library that was loaded since then. */
  lengths: repeated(integer),
  /** Where the text belongs in the concatenated code. */
  offset: integer,
  text,
});
type LibraryPiece = ValueOf<typeof libraryPiece>;

/** A shard logs the libraries once all pieces have arrived. With null, the call only asks. */
const copyLibraries = rpc(
  'copyLibraries',
  message({ piece: orNull(libraryPiece) }),
  message({ version: integer, hasSlots: flag }),
);

/** Copies the libraries of functions; see `LibraryChanges` of the state machine. */
export class LibraryCopies implements CopiedKind {
  readonly name = 'functions';
  readonly #node: CopyingNode;
  /** The pieces so far. A copy is logged as a whole, so no call sees half of a FUNCTION RESTORE. */
  #received = { id: '', text: '' };
  #isLogging = false;

  constructor(node: CopyingNode) {
    this.#node = node;
    node.peers.serve(copyLibraries, ({ piece }) => this.#adopt(piece));
  }

  /** While the cluster follows a Redis, each shard gets the functions from there. */
  version(): number {
    const { scripts, followed } = this.#node.coordinator.stateMachine;
    return followed.isFollowing ? 0 : (scripts?.functions.changes.version ?? 0);
  }

  async give(shard: number): Promise<void> {
    const { peers, coordinator } = this.#node;
    const { scripts } = coordinator.stateMachine;
    if (scripts === null || this.version() === 0) return;
    const send = (piece: LibraryPiece | null) => peers.callLeader(shard, copyLibraries, { piece });
    const { version: since, hasSlots } = await send(null);
    const { changes, libraries } = scripts.functions;
    if (since >= changes.version) return;
    // A new shard also lacks the libraries from before the first version.
    const { sources, ...head } = changes.copy(libraries, since === 0 && !hasSlots ? null : since);
    const all = sources.join('');
    const lengths = sources.map(({ length }) => length);
    for (let offset = 0; offset === 0 || offset < all.length; offset += pieceBytes) {
      const text = all.slice(offset, offset + pieceBytes);
      const { version } = await send({ ...head, lengths, offset, text });
      if (version >= head.version) return;
    }
    throw new Error('it has refused the copy');
  }

  async #adopt(piece: LibraryPiece | null) {
    const { coordinator } = this.#node;
    const { scripts, slots, followed } = coordinator.stateMachine;
    checkTakesCopies(coordinator);
    if (scripts === null) throw new Error('it has no scripts');
    if (followed.isFollowing) throw new Error('it still follows a Redis');
    if (this.#isLogging) throw new Error('it is still logging a copy');
    if (piece !== null) await this.#receive(piece);
    return { version: scripts.functions.changes.version, hasSlots: slots.slots.length > 0 };
  }

  async #receive({ version, since, deleted, lengths, offset, text }: LibraryPiece): Promise<void> {
    const id = `${since} ${version}`;
    const bytes = lengths.reduce((sum, length) => sum + length, 0);
    if (bytes > copyBytesMax) throw new Error(`a copy of ${bytes} bytes is too large`);
    if (offset === 0) this.#received = { id, text: '' };
    if (this.#received.id !== id || this.#received.text.length !== offset)
      throw new Error('another copy has interrupted this one');
    const all = (this.#received.text += text);
    if (all.length < bytes) return;
    this.#received = { id: '', text: '' };
    // A slice of the text would keep all of it in memory.
    const buffer = Buffer.from(all, 'latin1');
    let at = 0;
    const sources = lengths.map((length) => buffer.toString('latin1', at, (at += length)));
    const frame = librariesCopyFrame.of({ version, since, deleted, sources });
    this.#isLogging = true;
    await this.#node.coordinator.commit(frame).finally(() => (this.#isLogging = false));
  }
}
