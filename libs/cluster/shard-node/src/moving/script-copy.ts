import { scriptKinds, sha1 } from '@kiwi/state-machine';
import type { StateView } from '@kiwi/state-machine';
import type { ShardPeers } from '../shard-peers.ts';
import { adoptScripts } from './move-calls.ts';
import type { MoveConsent } from './move-calls.ts';

/** One entry takes scripts up to this size. */
const bytesPerCall = 512 * 1024;

/** Gives the target of moves the scripts of their source, so that EVALSHA goes on working. */
export class ScriptCopy {
  hasBegun = false;
  readonly #to: number;
  readonly #state: Pick<StateView, 'scripts'>;
  readonly #peers: Pick<ShardPeers, 'callLeader'>;
  /** The sources that the target has. */
  readonly #copied = new Set<string>();

  constructor(
    to: number,
    state: Pick<StateView, 'scripts'>,
    peers: Pick<ShardPeers, 'callLeader'>,
  ) {
    this.#to = to;
    this.#state = state;
    this.#peers = peers;
  }

  /** Only the first call counts. Its consent lists the target's scripts. */
  async begin({ scripts: shas, ownership }: MoveConsent): Promise<void> {
    if (this.hasBegun) return;
    this.hasBegun = true;
    const known = new Set(shas);
    const scripts = this.#state.scripts?.list() ?? [];
    for (const { source } of scripts) if (known.has(sha1(source))) this.#copied.add(source);
    // Shard 0 copies no libraries until one changes under the sixth revision.
    const libraries = scripts.filter(({ kind }) => kind === 'library').map(({ source }) => source);
    const isSame = libraries.every((source) => this.#copied.has(source));
    if (ownership.slots.length === 0 && !isSame) await this.#send('library', libraries);
    await this.update();
  }

  async update(): Promise<void> {
    const scripts = this.#state.scripts?.list() ?? [];
    const missing = scripts.filter(({ source }) => !this.#copied.has(source));
    for (const kind of scriptKinds.filter((one) => one !== 'library')) {
      const left = missing.filter((script) => script.kind === kind).map(({ source }) => source);
      while (left.length > 0) {
        let bytes = 0;
        const end = left.findIndex(({ length }) => (bytes += length) > bytesPerCall);
        await this.#send(kind, left.splice(0, end < 0 ? left.length : Math.max(1, end)));
      }
    }
  }

  async #send(kind: string, sources: readonly string[]): Promise<void> {
    await this.#peers.callLeader(this.#to, adoptScripts, { kind, sources });
    for (const source of sources) this.#copied.add(source);
  }
}
