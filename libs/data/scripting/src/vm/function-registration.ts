import type { NameMap } from '@kiwi/datatypes';
import { globalsIndex, luaType, registryIndex } from '../lua/lua-api.ts';
import type { LuaStatePointer } from '../lua/lua-api.ts';
import type { LuaContext } from '../runtime/lua-context.ts';
import type { HostFunction } from '../wasm/host-functions.ts';
import { guardTable } from './globals.ts';

/** What a library said about one of its functions. */
export interface FunctionInfo {
  readonly flags: readonly string[];
  readonly description: string | null;
}

const knownFlags = new Set([
  'no-writes',
  'allow-oom',
  'allow-stale',
  'no-cluster',
  'allow-cross-slot-keys',
]);

/** The fields of `redis` while a library is loaded. */
const loadingFields = (
  'register_function log LOG_DEBUG LOG_VERBOSE LOG_NOTICE LOG_WARNING ' +
  'REDIS_VERSION REDIS_VERSION_NUM'
).split(' ');

const unitsPerFlag = 20;

/** Where the registry keeps the functions of a library, by name. */
const functionsField = 'functions';

/** Names of functions and libraries. */
export function isFunctionName(name: string): boolean {
  return /^[A-Za-z0-9_]+$/.test(name);
}

/** `redis.register_function`, which a library calls while it is loaded. */
export class FunctionRegistration {
  readonly #context: LuaContext;
  /** The functions so far; null while no library is loaded. */
  #found: NameMap<FunctionInfo> | null = null;

  constructor(context: LuaContext) {
    this.#context = context;
  }

  readonly #register = (state: LuaStatePointer): number => this.#registerFunction(state);
  readonly functions: readonly HostFunction[] = [this.#register];

  get isLoading(): boolean {
    return this.#found !== null;
  }

  /** Makes `redis` what a library sees while it is loaded: it cannot run commands. */
  startLoading(state: LuaStatePointer, found: NameMap<FunctionInfo>): void {
    const { machine } = this.#context;
    const { api } = machine;
    this.#found = found;
    api.lua_createtable(state, 0, 0);
    machine.pushText(state, functionsField);
    api.lua_pushvalue(state, -2);
    api.lua_rawset(state, registryIndex);
    api.lua_settop(state, -2);
    machine.getField(state, globalsIndex, 'redis');
    machine.pushFunction(state, this.#register);
    machine.setProtectedField(state, -2, 'register_function');
    api.lua_settop(state, -2);
  }

  /**
   * Replaces the globals with what Redis shows to a library that is loading. Call it after
   * {@link startLoading}.
   * @param onUndefined called when the library reads anything else
   */
  restrictGlobals(state: LuaStatePointer, onUndefined: HostFunction): void {
    const { machine } = this.#context;
    const { api } = machine;
    api.lua_createtable(state, 0, 1);
    api.lua_createtable(state, 0, 0);
    machine.getField(state, globalsIndex, 'redis');
    for (const name of loadingFields) {
      machine.getField(state, -1, name);
      machine.setProtectedField(state, -3, name);
    }
    api.lua_settop(state, -2);
    guardTable(machine, onUndefined);
    machine.setField(state, 'redis');
    guardTable(machine, onUndefined);
    api.lua_replace(state, globalsIndex);
  }

  /**
   * Replaces the global `redis` with a copy. So {@link hide} spares the table that the library may
   * have kept, whose `register_function` then explains why it fails, as in Redis.
   */
  detach(state: LuaStatePointer): void {
    const { machine } = this.#context;
    const { api } = machine;
    api.lua_createtable(state, 0, 0);
    machine.getField(state, globalsIndex, 'redis');
    api.lua_pushnil(state);
    while (api.lua_next(state, -2) !== 0) {
      api.lua_pushvalue(state, -2);
      api.lua_insert(state, -2);
      api.lua_rawset(state, -5);
    }
    api.lua_settop(state, -2);
    machine.setReadOnly(state, -1, true);
    machine.setProtectedField(state, globalsIndex, 'redis');
  }

  /** Removes `redis.register_function` from the library whose memory is restored. */
  hide(state: LuaStatePointer): void {
    const { machine } = this.#context;
    machine.getField(state, globalsIndex, 'redis');
    machine.api.lua_pushnil(state);
    machine.setProtectedField(state, -2, 'register_function');
    machine.api.lua_settop(state, -2);
  }

  endLoading(): void {
    this.#found = null;
  }

  /** Pushes a function of the library whose memory is restored. */
  push(state: LuaStatePointer, name: string): void {
    const { machine } = this.#context;
    machine.pushText(state, functionsField);
    machine.api.lua_rawget(state, registryIndex);
    machine.getField(state, -1, name);
    machine.api.lua_remove(state, -2);
  }

  #fail(state: LuaStatePointer, text: string): never {
    const { machine } = this.#context;
    machine.api.lua_createtable(state, 0, 1);
    machine.pushText(state, `ERR ${text}`);
    machine.setField(state, 'err');
    machine.api.lua_error(state);
    throw new Error('lua_error returned');
  }

  #registerFunction(state: LuaStatePointer): number {
    const { machine } = this.#context;
    const { api } = machine;
    const found = this.#found;
    if (found === null) {
      this.#fail(state, 'redis.register_function can only be called on FUNCTION LOAD command');
    }
    const count = api.lua_gettop(state);
    if (count < 1 || count > 2) {
      this.#fail(state, 'wrong number of arguments to redis.register_function');
    }
    const info = count === 1 ? this.#namedArguments(state) : this.#positionalArguments(state);
    // The name and the function are at the top of the stack now.
    const name = machine.text(state, -2) as string;
    if (!isFunctionName(name)) {
      this.#fail(
        state,
        'Library names can only contain letters, numbers, or underscores(_) and must be at least one character long',
      );
    }
    if (found?.has(name) === true) this.#fail(state, 'Function already exists in the library');
    machine.pushText(state, functionsField);
    api.lua_rawget(state, registryIndex);
    api.lua_insert(state, -3);
    api.lua_rawset(state, -3);
    found?.set(name, info);
    return 0;
  }

  #positionalArguments(state: LuaStatePointer): FunctionInfo {
    const { machine } = this.#context;
    if (!machine.isString(state, 1)) {
      this.#fail(state, 'first argument to redis.register_function must be a string');
    }
    if (machine.api.lua_type(state, 2) !== luaType.function) {
      this.#fail(state, 'second argument to redis.register_function must be a function');
    }
    return { flags: [], description: null };
  }

  #namedArguments(state: LuaStatePointer): FunctionInfo {
    const { machine } = this.#context;
    const { api } = machine;
    if (api.lua_type(state, 1) !== luaType.table) {
      this.#fail(
        state,
        'calling redis.register_function with a single argument is only applicable to Lua table (representing named arguments).',
      );
    }
    const known = ['function_name', 'description', 'callback', 'flags'];
    api.lua_pushnil(state);
    while (api.lua_next(state, 1) !== 0) {
      api.lua_settop(state, -2);
      const key = machine.isString(state, -1) ? machine.text(state, -1) : null;
      if (key === null) {
        this.#fail(state, 'named argument key given to redis.register_function is not a string');
      }
      if (!known.includes(key as string)) {
        this.#fail(state, 'unknown argument given to redis.register_function');
      }
    }
    const description = this.#optionalText(state, 'description');
    const flags = this.#flags(state);
    machine.getField(state, 1, 'function_name');
    if (api.lua_type(state, -1) === luaType.nil) {
      this.#fail(state, 'redis.register_function must get a function name argument');
    }
    if (!machine.isString(state, -1)) {
      this.#fail(state, 'function_name argument given to redis.register_function must be a string');
    }
    machine.getField(state, 1, 'callback');
    if (api.lua_type(state, -1) === luaType.nil) {
      this.#fail(state, 'redis.register_function must get a callback argument');
    }
    if (api.lua_type(state, -1) !== luaType.function) {
      this.#fail(state, 'callback argument given to redis.register_function must be a function');
    }
    return { flags, description };
  }

  #optionalText(state: LuaStatePointer, field: string): string | null {
    const { machine } = this.#context;
    machine.getField(state, 1, field);
    const isGiven = machine.api.lua_type(state, -1) !== luaType.nil;
    if (isGiven && !machine.isString(state, -1)) {
      this.#fail(state, `${field} argument given to redis.register_function must be a string`);
    }
    const text = isGiven ? machine.text(state, -1) : null;
    machine.api.lua_settop(state, -2);
    return text;
  }

  #flags(state: LuaStatePointer): string[] {
    const { machine } = this.#context;
    const { api } = machine;
    machine.getField(state, 1, 'flags');
    const type = api.lua_type(state, -1);
    if (type !== luaType.nil && type !== luaType.table) {
      const text =
        'flags argument to redis.register_function must be a table representing function flags';
      this.#fail(state, text);
    }
    const flags: string[] = [];
    while (type === luaType.table) {
      this.#context.surcharge(unitsPerFlag);
      api.lua_rawgeti(state, -1, flags.length + 1);
      const flag = machine.isString(state, -1) ? machine.text(state, -1) : null;
      const isEnd = api.lua_type(state, -1) === luaType.nil;
      api.lua_settop(state, -2);
      if (isEnd) break;
      if (flag === null || !knownFlags.has(flag)) this.#fail(state, 'unknown flag given');
      flags.push(flag as string);
    }
    api.lua_settop(state, -2);
    return flags;
  }
}
