import { NameMap } from '@kiwi/datatypes';
import type { ReplySink } from '@kiwi/resp-protocol';
import type { WasmModule } from '@kiwi/wasm';
import { compileChunk, compiledMark, noCompiledCode } from '../libraries/base-library.ts';
import { arraySettingName } from '../libraries/json/json-settings.ts';
import { globalsIndex, luaType } from '../lua/lua-api.ts';
import type { LuaStatePointer } from '../lua/lua-api.ts';
import type { MemoryImage } from '../lua/lua-memory.ts';
import { isWorthReloading, reloadFunction, reserveStrings } from './compact-image.ts';
import { DeferredReply } from './deferred-reply.ts';
import type { FunctionInfo } from './function-registration.ts';
import { Sandbox } from './sandbox.ts';
import { newestLuaRevision } from './script-call.ts';
import type { LuaRevision, ScriptCall } from './script-call.ts';
import { lineOf, placeOf, readError } from './script-error.ts';
import { writeResult } from './write-result.ts';

/** Position on the main stack of every image. */
const errorHandlerAt = 1;
/** Positions in the image of a script. The script itself is on top. */
const scriptAt = 2;
const keysAt = 3;
const argumentsAt = 4;
/** The tables `KEYS` and `ARGV` of an image have room for this number of texts. */
const preparedTexts = 4;

const chunkName = '@user_script';
const libraryChunkName = '@user_function';
/** Work to compile a script, and work that the code of a library may do when it is loaded. */
const loadUnits = 10_000_000;

export interface ScriptVmOptions {
  /** {@link compileLua} returns this module. */
  readonly module: WasmModule;
  /** The Redis release reported to scripts, such as `7.2.4`. */
  readonly redisVersion: string;
}

/** A compiled script: the memory from which each of its runs starts. */
export interface CompiledScript {
  readonly image: MemoryImage;
  /**
   * Whether the source names `decode_array_with_array_mt`. Only then a run gets that function,
   * because adding it makes the table `cjson` grow, which would slow down every script.
   */
  readonly namesArraySetting?: boolean;
}

/** A library of functions, after its code has run. */
export interface FunctionLibrary {
  readonly image: MemoryImage;
  /** As in {@link CompiledScript}. */
  readonly namesArraySetting?: boolean;
  readonly functions: ReadonlyMap<string, FunctionInfo>;
}

/** The code of a library failed. The message is an error line. */
export class FunctionLibraryError extends Error {}

/** A script with a syntax error. */
export class ScriptSyntaxError extends Error {}

/**
 * Runs Lua scripts as Redis does.
 *
 * Each run starts from the memory in which its script was compiled. Its result therefore depends
 * only on the script, its arguments and the replies to its commands, and is the same on every node.
 */
export class ScriptVm {
  readonly #sandbox: Sandbox;
  /** The script may run out of work or memory in the middle of a table that it returns. */
  readonly #result = new DeferredReply();
  #paused: ScriptCall | null = null;

  constructor({ module, redisVersion }: ScriptVmOptions) {
    this.#sandbox = new Sandbox(module, redisVersion);
  }

  get #machine(): Sandbox['machine'] {
    return this.#sandbox.machine;
  }

  /**
   * The image is the same for all revisions up to the fourth, which is the default. The fifth
   * makes a smaller one of a large script, and refuses bytecode.
   *
   * @throws ScriptSyntaxError
   */
  compile(source: string, revision: LuaRevision = 4): CompiledScript {
    const sandbox = this.#sandbox;
    const isCompact = revision >= 5 && isWorthReloading(source);
    if (revision >= 5 && source.charCodeAt(0) === compiledMark)
      throw new ScriptSyntaxError(noCompiledCode(chunkName));
    this.#compileScript(source);
    try {
      if (isCompact && !reloadFunction(sandbox)) this.#compileScript(source);
      const machine = this.#machine;
      if (isCompact) reserveStrings(machine);
      this.#addTable('KEYS');
      this.#addTable('ARGV');
      machine.api.lua_pushvalue(machine.state, scriptAt);
      return { image: machine.save(), namesArraySetting: source.includes(arraySettingName) };
    } catch (error) {
      throw new ScriptSyntaxError(sandbox.reasonOf(error));
    }
  }

  #compileScript(source: string): void {
    const sandbox = this.#sandbox;
    sandbox.begin(sandbox.base, 1);
    this.#compile(source, chunkName);
    sandbox.budget.start(Infinity);
  }

  /** Adds a global table, and leaves it on the stack. */
  #addTable(name: string): void {
    const { api, state } = this.#machine;
    api.lua_createtable(state, preparedTexts, 0);
    api.lua_pushvalue(state, -1);
    this.#machine.setProtectedField(state, globalsIndex, name);
  }

  /** Pushes the code as a function. */
  #compile(source: string, name: string): void {
    const machine = this.#machine;
    const { state } = machine;
    this.#sandbox.budget.start(loadUnits);
    let message: string | null;
    try {
      machine.pushText(state, source);
      if (compileChunk(this.#sandbox, state, name) === 0) return;
      message = machine.text(state, -1);
    } catch (error) {
      this.#sandbox.reasonOf(error);
      message = 'the script is too long';
    }
    throw new ScriptSyntaxError(lineOf(message ?? 'not enough memory'));
  }

  /** Whether the last script has paused. Until it has ended, no other script can run. */
  get isPaused(): boolean {
    return this.#paused !== null;
  }

  /**
   * Runs a script and writes its result or its error, unless it pauses. Returns the units of work
   * it used.
   */
  run(
    { image, namesArraySetting = false }: CompiledScript,
    call: ScriptCall,
    reply: ReplySink,
  ): number {
    return this.#execute(image, call, reply, () => {
      this.#sandbox.amend(namesArraySetting);
      this.#fillTable('KEYS', keysAt, call.keys);
      this.#fillTable('ARGV', argumentsAt, call.args);
      return 0;
    });
  }

  /**
   * Runs the code of a library, which registers its functions. The result is the same for all
   * revisions up to the third that accept the library. Load it again for the fourth and the sixth.
   *
   * @throws ScriptSyntaxError, or a FunctionLibraryError if the code fails
   */
  loadLibrary(source: string, revision: LuaRevision = newestLuaRevision): FunctionLibrary {
    try {
      return this.#loadLibrary(source, revision, false);
    } catch (error) {
      // Only a library that fails without the name `server` gets it. Others could notice it.
      if (revision === 1 || !(error instanceof FunctionLibraryError)) throw error;
      return this.#loadLibrary(source, revision, true);
    }
  }

  #loadLibrary(source: string, revision: LuaRevision, hasLaterGlobals: boolean): FunctionLibrary {
    const sandbox = this.#sandbox;
    sandbox.begin(sandbox.base, 1);
    sandbox.hasLaterGlobals = hasLaterGlobals;
    sandbox.followInNumbers(revision);
    this.#compile(source, libraryChunkName);
    const functions = new NameMap<FunctionInfo>();
    return this.#whileLoading(functions, () => {
      this.#runLibrary();
      sandbox.budget.start(Infinity);
      if (sandbox.followsFourthRevision) sandbox.registration.detach(this.#machine.state);
      const namesArraySetting = source.includes(arraySettingName);
      return { image: this.#machine.save(), functions, namesArraySetting };
    });
  }

  /**
   * Tries the code of a library as Redis loads it: with no global but `redis`, and with nothing in
   * that but what registers functions and logs. {@link loadLibrary} shows it all globals.
   *
   * @throws ScriptSyntaxError, or a FunctionLibraryError if the code fails
   */
  checkLibrary(source: string, revision: LuaRevision = newestLuaRevision): void {
    const sandbox = this.#sandbox;
    sandbox.begin(sandbox.base, 1);
    this.#whileLoading(new NameMap(), () => {
      sandbox.registration.restrictGlobals(this.#machine.state, sandbox.onUndefined);
      this.#compile(source, libraryChunkName);
      sandbox.follow(2);
      sandbox.followInNumbers(revision);
      sandbox.budget.start(loadUnits);
      this.#runLibrary();
    });
  }

  #whileLoading<T>(found: NameMap<FunctionInfo>, load: () => T): T {
    const sandbox = this.#sandbox;
    sandbox.budget.start(loadUnits);
    try {
      sandbox.registration.startLoading(this.#machine.state, found);
      return load();
    } catch (error) {
      if (error instanceof FunctionLibraryError || error instanceof ScriptSyntaxError) throw error;
      throw new FunctionLibraryError(`ERR ${sandbox.reasonOf(error)}`);
    } finally {
      sandbox.registration.endLoading();
    }
  }

  #runLibrary(): void {
    const machine = this.#machine;
    if (machine.api.lua_pcall(machine.state, 0, 0, errorHandlerAt) === 0) return;
    throw new FunctionLibraryError(lineOf(readError(machine, machine.state).message));
  }

  /** Calls a function of a library, and ends as {@link run} does. */
  callFunction(
    { image, namesArraySetting = false }: FunctionLibrary,
    call: ScriptCall,
    reply: ReplySink,
  ): number {
    return this.#execute(image, call, reply, (state) => {
      this.#sandbox.amend(namesArraySetting);
      const { registration, isFirstRevision } = this.#sandbox;
      if (!isFirstRevision) registration.hide(state);
      registration.push(state, call.name);
      this.#pushTexts(call.keys);
      this.#pushTexts(call.args);
      return 2;
    });
  }

  /** Continues the paused script, and ends as {@link run} does. */
  resume(reply: ReplySink): number {
    const call = this.#pausedCall();
    this.#sandbox.budget.start(call.budget, call.pauseAfter);
    return this.#proceed(call, reply, null);
  }

  /** Ends the paused script with an error: a code and a text. */
  stop(message: string, reply: ReplySink): void {
    const { name } = this.#pausedCall();
    const machine = this.#machine;
    let place: string | null = null;
    try {
      machine.stop();
      place = placeOf(machine, machine.state, 0);
    } catch (error) {
      // Lua's memory or the budget can be too full to find the place.
      this.#sandbox.reasonOf(error);
    }
    writeError(reply, message, name, place);
    this.abandon();
  }

  /** Forgets the paused script, if there is one. */
  abandon(): void {
    this.#paused = null;
    this.#sandbox.redis.connect(null);
  }

  #pausedCall(): ScriptCall {
    if (this.#paused === null) throw new Error('no script has paused');
    return this.#paused;
  }

  /** @param prepare pushes a function and its parameters, and returns their number */
  #execute(
    image: MemoryImage,
    call: ScriptCall,
    reply: ReplySink,
    prepare: (state: LuaStatePointer) => number,
  ): number {
    if (this.#paused !== null) throw new Error('another script has paused');
    const sandbox = this.#sandbox;
    sandbox.begin(image, call.revision ?? newestLuaRevision, call.seed);
    sandbox.budget.start(call.budget, call.pauseAfter);
    sandbox.redis.connect(call.host);
    return this.#proceed(call, reply, prepare);
  }

  /** @param prepare null to continue the paused script */
  #proceed(
    call: ScriptCall,
    reply: ReplySink,
    prepare: ((state: LuaStatePointer) => number) | null,
  ): number {
    const machine = this.#machine;
    const { api, state } = machine;
    this.#paused = null;
    try {
      const status =
        prepare === null
          ? machine.resume()
          : api.lua_pcall(state, prepare(state), 1, errorHandlerAt);
      if (machine.isPaused) this.#paused = call;
      else if (status === 0) this.#writeResult(reply);
      else {
        const { message, place } = readError(machine, state);
        writeError(reply, message, call.name, place);
      }
    } catch (error) {
      writeError(reply, `ERR ${this.#sandbox.reasonOf(error)}`, call.name, null);
    } finally {
      if (this.#paused === null) this.#sandbox.redis.connect(null);
    }
    const { used } = this.#sandbox.budget;
    this.#sandbox.unitsBeforePause += used;
    return used;
  }

  #writeResult(reply: ReplySink): void {
    const { state, stack } = this.#machine;
    if (stack.lastType(state) !== luaType.table) {
      writeResult(this.#sandbox, state, reply);
      return;
    }
    const result = this.#result;
    result.start(reply.protocol);
    writeResult(this.#sandbox, state, result);
    result.writeTo(reply);
    result.start(reply.protocol);
  }

  /** Puts texts into a global table, or replaces a table that is too small for them. */
  #fillTable(name: string, index: number, values: readonly string[]): void {
    const machine = this.#machine;
    if (values.length <= preparedTexts) {
      this.#addTexts(index, values);
      return;
    }
    this.#pushTexts(values);
    machine.setProtectedField(machine.state, globalsIndex, name);
  }

  /** Pushes a table with these texts. */
  #pushTexts(values: readonly string[]): void {
    const { api, state } = this.#machine;
    api.lua_createtable(state, values.length, 0);
    this.#addTexts(api.lua_gettop(state), values);
  }

  #addTexts(index: number, values: readonly string[]): void {
    const machine = this.#machine;
    const { api, state } = machine;
    this.#sandbox.budget.charge(values.length);
    for (let i = 0; i < values.length; i++) {
      machine.pushText(state, values[i] as string);
      api.lua_rawseti(state, index, i + 1);
    }
  }
}

function writeError(reply: ReplySink, message: string, name: string, place: string | null): void {
  reply.error(`${lineOf(message)} script: ${name}${place === null ? '' : `, on ${place}.`}`);
}
