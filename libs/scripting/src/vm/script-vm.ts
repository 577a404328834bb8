import type { ReplySink } from '@kiwi/resp-protocol';
import { baseFunctions, compileChunk } from '../libraries/base-library.ts';
import { bitLibrary } from '../libraries/bit-library.ts';
import { JsonLibrary } from '../libraries/json/json-library.ts';
import { MathLibrary } from '../libraries/math-library.ts';
import { MsgpackLibrary } from '../libraries/msgpack-library.ts';
import { RedisLibrary } from '../libraries/redis-library.ts';
import type { ScriptHost } from '../libraries/redis-library.ts';
import { StringLibrary } from '../libraries/string-library.ts';
import { StructLibrary } from '../libraries/struct-library.ts';
import { tableLibrary } from '../libraries/table-library.ts';
import { globalsIndex, luaType } from '../lua/lua-api.ts';
import type { LuaStatePointer } from '../lua/lua-api.ts';
import { LuaMachine } from '../lua/lua-machine.ts';
import type { MemoryImage } from '../lua/memory-image.ts';
import type { WasmModule } from '../wasm/web-assembly.ts';
import { DeferredReply } from './deferred-reply.ts';
import { FunctionRegistration } from './function-registration.ts';
import type { FunctionInfo } from './function-registration.ts';
import { protectGlobals, raiseUndefinedGlobal, removeForbiddenGlobals } from './globals.ts';
import { functionsOf, installLibrary } from './lua-context.ts';
import type { LuaContext, LuaLibrary } from './lua-context.ts';
import { describeError, placeOf, readError } from './script-error.ts';
import {
  BudgetSpent,
  bytesPerUnit,
  unitsPerError,
  unitsPerHostCall,
  WorkBudget,
  workInterval,
} from './work-budget.ts';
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
  /** From {@link compileLua}. */
  readonly module: WasmModule;
  /** The Redis release reported to scripts, such as `7.2.4`. */
  readonly redisVersion: string;
}

/** A compiled script: the memory from which each of its runs starts. */
export interface CompiledScript {
  readonly image: MemoryImage;
}

export interface ScriptCall {
  readonly keys: readonly string[];
  readonly args: readonly string[];
  readonly host: ScriptHost;
  /**
   * The work that the script may do without a pause, in units of about one Lua instruction. Without
   * `pauseAfter`, that is all its work.
   */
  readonly budget: number;
  /**
   * The work after which the script pauses as soon as it can, so that the host can do something
   * else. It cannot pause within a `pcall`, a coroutine, a metamethod or a function that Lua's
   * libraries call. Default: never.
   */
  readonly pauseAfter?: number;
  /** For `math.random`: 32 bits. */
  readonly seed: number;
  /** The script's name in error messages. */
  readonly name: string;
}

/** A library of functions, after its code has run. */
export interface FunctionLibrary {
  readonly image: MemoryImage;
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
  readonly #machine: LuaMachine;
  readonly #budget = new WorkBudget(() => this.#machine.hastenReport());
  readonly #redis: RedisLibrary;
  readonly #json: JsonLibrary;
  readonly #math: MathLibrary;
  readonly #functions: FunctionRegistration;
  readonly #context: LuaContext;
  /** The script may run out of work or memory in the middle of a table that it returns. */
  readonly #result = new DeferredReply();
  /** The memory before any script. */
  readonly #base: MemoryImage;
  #paused: ScriptCall | null = null;

  constructor({ module, redisVersion }: ScriptVmOptions) {
    const { charge } = this.#budget;
    const context = { charge, protocol: 2 } as LuaContext & { machine: LuaMachine };
    this.#context = context;
    const redis = new RedisLibrary(context, redisVersion);
    const json = new JsonLibrary(context);
    const math = new MathLibrary(context);
    const string = new StringLibrary(context);
    this.#redis = redis;
    this.#json = json;
    this.#math = math;
    const registration = new FunctionRegistration(context);
    this.#functions = registration;
    const libraries: readonly LuaLibrary[] = [
      ...[redis, json, math, string, new MsgpackLibrary(context), new StructLibrary(context)],
      ...[tableLibrary(context), bitLibrary(context)],
    ];
    const globals = baseFunctions(context);
    const onUndefined = (state: number): never => raiseUndefinedGlobal(context.machine, state);
    const onError = (state: number): number => describeError(context.machine, state);
    this.#budget.start(Infinity);
    const machine = new LuaMachine(
      module,
      [
        ...[...libraries.flatMap(functionsOf), ...string.hidden, ...Object.values(globals)],
        ...[...registration.functions, onUndefined, onError],
      ],
      {
        interval: workInterval,
        onInterval: (state) => {
          charge(workInterval);
          if (this.#budget.isPauseDue) machine.pause(state);
        },
        onHostCall: () => charge(unitsPerHostCall),
        onError: () => charge(unitsPerError),
        onBytes: (bytes) => charge(bytes / bytesPerUnit),
        onOutOfMemory: () => {
          throw new BudgetSpent('not enough memory');
        },
      },
    );
    this.#machine = machine;
    context.machine = machine;
    const { api, state } = machine;
    removeForbiddenGlobals(machine);
    api.lua_pushvalue(state, globalsIndex);
    for (const library of libraries) installLibrary(context, state, library);
    for (const [name, host] of Object.entries(globals)) {
      machine.pushFunction(state, host);
      machine.setField(state, name);
    }
    machine.pushFunction(state, onError);
    machine.setField(state, '__redis__err__handler');
    api.lua_settop(state, 0);
    protectGlobals(machine, onUndefined);
    machine.pushFunction(state, onError);
    this.#base = machine.save();
  }

  /** @throws ScriptSyntaxError */
  compile(source: string): CompiledScript {
    const machine = this.#machine;
    machine.restore(this.#base);
    this.#compile(source, chunkName);
    this.#addTable('KEYS');
    this.#addTable('ARGV');
    machine.api.lua_pushvalue(machine.state, scriptAt);
    return { image: machine.save() };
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
    this.#budget.start(loadUnits);
    try {
      if (compileChunk(this.#context, state, source, name) === 0) return;
    } catch (error) {
      if (error instanceof BudgetSpent) throw new ScriptSyntaxError('the script is too long');
      throw error;
    }
    throw new ScriptSyntaxError(machine.text(state, -1) ?? 'not enough memory');
  }

  /** Whether the last script has paused. Until it has ended, no other script can run. */
  get isPaused(): boolean {
    return this.#paused !== null;
  }

  /**
   * Runs a script and writes its result or its error, unless it pauses. Returns the units of work
   * it used.
   */
  run({ image }: CompiledScript, call: ScriptCall, reply: ReplySink): number {
    return this.#execute(image, call, reply, () => {
      this.#fillTable('KEYS', keysAt, call.keys);
      this.#fillTable('ARGV', argumentsAt, call.args);
      return 0;
    });
  }

  /**
   * Runs the code of a library, which registers its functions.
   *
   * @throws ScriptSyntaxError, or a FunctionLibraryError if the code fails
   */
  loadLibrary(source: string): FunctionLibrary {
    const machine = this.#machine;
    const { api, state } = machine;
    machine.restore(this.#base);
    const found = new Map<string, FunctionInfo>();
    this.#compile(source, libraryChunkName);
    this.#budget.start(loadUnits);
    this.#functions.startLoading(state, found);
    try {
      if (api.lua_pcall(state, 0, 0, errorHandlerAt) !== 0) {
        throw new FunctionLibraryError(readError(machine, state).message);
      }
    } catch (error) {
      if (error instanceof BudgetSpent) throw new FunctionLibraryError(`ERR ${error.message}`);
      throw error;
    } finally {
      this.#functions.endLoading();
    }
    return { image: machine.save(), functions: found };
  }

  /** Calls a function of a library. Otherwise like {@link run}. */
  callFunction({ image }: FunctionLibrary, call: ScriptCall, reply: ReplySink): number {
    return this.#execute(image, call, reply, (state) => {
      this.#functions.push(state, call.name);
      this.#pushTexts(call.keys);
      this.#pushTexts(call.args);
      return 2;
    });
  }

  /** Continues the paused script. Otherwise like {@link run}. */
  resume(reply: ReplySink): number {
    const call = this.#pausedCall();
    this.#budget.start(call.budget, call.pauseAfter);
    return this.#proceed(call, reply, null);
  }

  /** Ends the paused script with an error: a code and a text. */
  stop(message: string, reply: ReplySink): void {
    const { name } = this.#pausedCall();
    const machine = this.#machine;
    machine.stop();
    writeError(reply, message, name, placeOf(machine, machine.state, 0));
    this.abandon();
  }

  /** Forgets the paused script, if there is one. */
  abandon(): void {
    this.#paused = null;
    this.#redis.connect(null);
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
    this.#machine.restore(image);
    this.#budget.start(call.budget, call.pauseAfter);
    this.#redis.connect(call.host);
    this.#json.reset();
    this.#math.seed(call.seed);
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
      if (!(error instanceof BudgetSpent)) throw error;
      writeError(reply, `ERR ${error.message}`, call.name, null);
    } finally {
      if (this.#paused === null) this.#redis.connect(null);
    }
    return this.#budget.used;
  }

  #writeResult(reply: ReplySink): void {
    const { state, stack } = this.#machine;
    if (stack.lastType(state) !== luaType.table) {
      writeResult(this.#context, state, reply);
      return;
    }
    const result = this.#result;
    result.start(reply.protocol);
    writeResult(this.#context, state, result);
    result.writeTo(reply);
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
    const { api, state, stack } = machine;
    this.#budget.charge(values.length);
    for (let i = 0; i < values.length; i++) {
      const value = values[i] as string;
      machine.pushText(state, value);
      stack.rememberLast(state, value);
      api.lua_rawseti(state, index, i + 1);
    }
  }
}

function writeError(reply: ReplySink, message: string, name: string, place: string | null): void {
  reply.error(`${message} script: ${name}${place === null ? '' : `, on ${place}.`}`);
}
