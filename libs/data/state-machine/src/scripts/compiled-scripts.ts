import { CommandError } from '@kiwi/commands';
import { NameMap } from '@kiwi/datatypes';
import { imageBytes, ScriptSyntaxError, sha1 } from '@kiwi/scripting';
import type { CompiledScript, LuaRevision, ScriptVm } from '@kiwi/scripting';
import { parseScriptHeader } from './script-header.ts';

/** Memory limit for compiled scripts. An evicted script is compiled again when needed. */
const bytesMax = 32 * 1024 * 1024;

export interface ReadyScript extends CompiledScript {
  readonly source: string;
  /** Null when the script declares none. */
  readonly flags: readonly string[] | null;
  /** Whether it was used since eviction last passed it. */
  isUsed: boolean;
}

/** This node's cache of compiled scripts. It only affects speed. */
export class CompiledScripts {
  readonly #vm: () => ScriptVm;
  readonly #bySha = new Map<string, ReadyScript>();
  readonly #shaBySource = new NameMap<string>();
  #bytes = 0;
  #revision: LuaRevision = 1;

  constructor(vm: () => ScriptVm) {
    this.#vm = vm;
  }

  /** Many clients send their script with every call. Finding it is faster than hashing it. */
  shaOf(source: string): string {
    return this.#shaBySource.get(source) ?? sha1(source);
  }

  /** @throws CommandError for a script that does not compile */
  get(sha: string, source: string, revision: LuaRevision): ReadyScript {
    if (revision !== this.#revision) this.#follow(revision);
    const known = this.#bySha.get(sha);
    if (known !== undefined) {
      known.isUsed = true;
      return known;
    }
    const script = this.#compile(source);
    this.#bytes += bytesOf(script);
    this.#evict();
    this.#bySha.set(sha, script);
    this.#shaBySource.set(source, sha);
    return script;
  }

  /** A script can see its image, which must not depend on when this node compiled it. */
  #follow(revision: LuaRevision): void {
    this.#revision = revision;
    this.#bySha.clear();
    this.#shaBySource.clear();
    this.#bytes = 0;
  }

  #compile(source: string): ReadyScript {
    const { code, flags } = parseScriptHeader(source);
    try {
      // A spread would give the scripts different shapes, each of which deoptimizes their callers.
      const { image, namesArraySetting = false } = this.#vm().compile(code, this.#revision);
      return { image, namesArraySetting, source, flags, isUsed: false };
    } catch (error) {
      if (!(error instanceof ScriptSyntaxError)) throw error;
      throw new CommandError(`ERR Error compiling script (new function): ${error.message}`);
    }
  }

  /** Second chance: a used script moves to the end, so that a call need not reorder the map. */
  #evict(): void {
    for (const [sha, script] of this.#bySha) {
      if (this.#bytes <= bytesMax) return;
      this.#bySha.delete(sha);
      if (script.isUsed) this.#bySha.set(sha, script);
      else {
        this.#bytes -= bytesOf(script);
        this.#shaBySource.delete(script.source);
      }
      script.isUsed = false;
    }
  }
}

function bytesOf({ image, source }: ReadyScript): number {
  return imageBytes(image) + source.length;
}
