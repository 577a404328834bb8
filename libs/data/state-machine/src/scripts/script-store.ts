import { sha1 } from '@kiwi/scripting';

/** Maximum number of scripts that were only loaded by EVAL. Redis has the same limit since 7.4. */
const evaluatedMax = 500;
/** Their maximum memory, from the second revision on. The newest one stays whatever its size. */
const evaluatedBytesMax = 32 * 1024 * 1024;

/** Memory of a stored script: its source, its SHA-1 and the objects around them. */
function scriptBytes(source: string): number {
  return source.length + 200;
}

/** What a script takes beyond that figure, which old logs depend on. */
const furtherBytes = 64;

/**
 * A script or library in a checkpoint: a script from SCRIPT LOAD, which stays until SCRIPT FLUSH;
 * one that was only loaded by EVAL; or a library of functions.
 */
export interface StoredScript {
  readonly source: string;
  readonly kind: ScriptKind;
}

export const scriptKinds = ['loaded', 'evaluated', 'library'] as const;
type ScriptKind = (typeof scriptKinds)[number];

/** A script that EVALSHA can call. */
export interface KnownScript {
  readonly sha: string;
  readonly source: string;
  /** Number of its last use in the log. Infinity for a script from SCRIPT LOAD. */
  use: number;
  /** Whether it can only read. Null until this node has looked. */
  onlyReads: boolean | null;
  /** Whether it calls TIME. Null until this node has looked. */
  callsTime: boolean | null;
}

/**
 * The scripts that EVALSHA can call, by SHA-1. They are replicated state, so every node replies
 * NOSCRIPT for the same ones.
 */
export class ScriptStore {
  readonly #loaded = new Map<string, KnownScript>();
  /** Those that only EVAL has loaded, in the order of their last use in the log. */
  readonly #evaluated = new Map<string, KnownScript>();
  /** The number of logged uses of such scripts. */
  #uses = 0;
  #loadedBytes = 0;
  #evaluatedBytes = 0;

  get size(): number {
    return this.#loaded.size + this.#evaluated.size;
  }

  /** Estimated memory of the scripts that stay until SCRIPT FLUSH. */
  get loadedBytes(): number {
    return this.#loadedBytes;
  }

  /** Estimated memory of all scripts. */
  get memoryBytes(): number {
    return this.#loadedBytes + this.#evaluatedBytes + this.size * furtherBytes;
  }

  /** The memory that SCRIPT LOAD of this source would add. */
  growthBy(source: string): number {
    return this.#loaded.has(sha1(source)) ? 0 : scriptBytes(source);
  }

  find(sha: string): KnownScript | undefined {
    return this.#loaded.get(sha) ?? this.#evaluated.get(sha);
  }

  /**
   * Whether the next use of a script should be logged, because it may be forgotten soon. It is a
   * guess, and may differ from node to node.
   */
  needsUse({ use }: KnownScript): boolean {
    return this.#uses - use > evaluatedMax / 2;
  }

  /** Stores a script until SCRIPT FLUSH. */
  load(sha: string, source: string): void {
    this.#forgetEvaluated(sha);
    if (!this.#loaded.has(sha)) this.#loadedBytes += scriptBytes(source);
    this.#loaded.set(sha, { sha, source, use: Infinity, onlyReads: null, callsTime: null });
  }

  /**
   * Records the use of a script in a log entry.
   * @param limitsBytes false at the first revision, and for the scripts of a checkpoint
   */
  used(sha: string, source: string, limitsBytes = false): void {
    if (this.#loaded.has(sha)) return;
    const known = this.#evaluated.get(sha);
    const script = known ?? { sha, source, use: 0, onlyReads: null, callsTime: null };
    // The script of the last use is at the end already, and moving it makes V8 rebuild the map.
    if (known?.use !== this.#uses) {
      if (!this.#evaluated.delete(sha)) this.#evaluatedBytes += scriptBytes(source);
      this.#evaluated.set(sha, script);
    }
    script.use = ++this.#uses;
    const bytesMax = limitsBytes ? evaluatedBytesMax : Infinity;
    while (this.#evaluated.size > evaluatedMax || this.#evaluatedBytes > bytesMax) {
      const [oldest = sha] = this.#evaluated.keys();
      if (oldest === sha) return;
      this.#forgetEvaluated(oldest);
    }
  }

  /** Takes the scripts of another shard. */
  adopt(sources: readonly string[], areLoaded: boolean): void {
    for (const source of sources) {
      if (areLoaded) this.load(sha1(source), source);
      else this.used(sha1(source), source, true);
    }
  }

  clear(): void {
    this.#loaded.clear();
    this.#evaluated.clear();
    this.#loadedBytes = this.#evaluatedBytes = 0;
  }

  /** Everything, for a checkpoint. */
  list(): readonly StoredScript[] {
    const listOf = (scripts: ReadonlyMap<string, KnownScript>, kind: ScriptKind): StoredScript[] =>
      Array.from(scripts.values(), ({ source }) => ({ source, kind }));
    return [...listOf(this.#loaded, 'loaded'), ...listOf(this.#evaluated, 'evaluated')];
  }

  replaceWith(scripts: readonly StoredScript[]): void {
    this.clear();
    for (const { source, kind } of scripts) {
      if (kind === 'loaded') this.load(sha1(source), source);
      else if (kind === 'evaluated') this.used(sha1(source), source);
    }
  }

  #forgetEvaluated(sha: string): void {
    const script = this.#evaluated.get(sha);
    if (script === undefined) return;
    this.#evaluated.delete(sha);
    this.#evaluatedBytes -= scriptBytes(script.source);
  }
}
