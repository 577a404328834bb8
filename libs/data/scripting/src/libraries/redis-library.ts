import type { LuaStatePointer } from '../lua/lua-api.ts';
import type { LuaContext, LuaLibrary } from '../runtime/lua-context.ts';
import { LuaReply } from '../runtime/lua-reply.ts';
import type { ScriptHost } from '../runtime/script-host.ts';
import { sha1 } from '../runtime/sha1.ts';
import { toCInt } from './c-integers.ts';
import { refuse } from './library-arguments.ts';

const logLevels = { LOG_DEBUG: 0, LOG_VERBOSE: 1, LOG_NOTICE: 2, LOG_WARNING: 3 };
const replicationFlags = { REPL_NONE: 0, REPL_SLAVE: 1, REPL_REPLICA: 1, REPL_AOF: 2, REPL_ALL: 3 };

/** Units of work for a command, for each of its arguments, and for each 16 bytes of these. */
const unitsPerCall = 150;
const unitsPerArgument = 30;
const argumentBytesPerUnit = 16;
const argumentBytesMax = 256 * 1024 * 1024;

const unitsPerLogMessage = 500;
/** A longer message of `redis.log` is cut. */
const logBytesMax = 16 * 1024;

/** The global `redis`. */
export class RedisLibrary implements LuaLibrary {
  readonly name = 'redis';
  readonly #context: LuaContext;
  readonly #reply: LuaReply;
  #host: ScriptHost | null = null;
  readonly constants: NonNullable<LuaLibrary['constants']>;

  /** @param version the Redis release reported to scripts, such as `7.2.4` */
  constructor(context: LuaContext, version: string) {
    this.#context = context;
    this.#reply = new LuaReply(context);
    const [major = 0, minor = 0, patch = 0] = version.split('.').map(Number);
    this.constants = {
      ...logLevels,
      ...replicationFlags,
      REDIS_VERSION: version,
      REDIS_VERSION_NUM: (major << 16) | (minor << 8) | patch,
    };
  }

  /** Begins a script; null ends it. */
  connect(host: ScriptHost | null): void {
    this.#host = host;
    this.#context.protocol = 2;
  }

  readonly functions = {
    call: (state: LuaStatePointer) => this.#call(state, true),
    pcall: (state: LuaStatePointer) => this.#call(state, false),
    error_reply: (state: LuaStatePointer) => this.#singleField(state, 'err'),
    status_reply: (state: LuaStatePointer) => this.#singleField(state, 'ok'),
    sha1hex: (state: LuaStatePointer) => this.#sha1(state),
    log: (state: LuaStatePointer) => this.#log(state),
    setresp: (state: LuaStatePointer) => this.#setProtocol(state),
    set_repl: (state: LuaStatePointer) => this.#setReplication(state),
    replicate_commands: (state: LuaStatePointer) => {
      this.#context.machine.api.lua_pushboolean(state, 1);
      return 1;
    },
    breakpoint: (state: LuaStatePointer) => {
      this.#context.machine.api.lua_pushboolean(state, 0);
      return 1;
    },
    debug: () => 0,
    acl_check_cmd: (state: LuaStatePointer) => this.#checkCommand(state),
  };

  #call(state: LuaStatePointer, raises: boolean): number {
    const { machine } = this.#context;
    const args = this.#arguments(state);
    const failure =
      args === null
        ? 'ERR Lua redis lib command arguments must be strings or integers'
        : args.length === 0
          ? 'ERR Please specify at least one argument for this redis lib call'
          : this.#host === null
            ? 'ERR redis.call/pcall can only be called inside a script invocation'
            : null;
    const reply = this.#reply;
    reply.start(state, this.#context.protocol);
    if (failure !== null) reply.error(failure);
    else this.#host?.call(args as string[], reply);
    if (raises && reply.errorLine !== null) machine.api.lua_error(state);
    return 1;
  }

  /** The arguments of a command as Redis converts them; null if one has another type. */
  #arguments(state: LuaStatePointer): string[] | null {
    const { stack } = this.#context.machine;
    const textBytes = stack.textBytes(state);
    if (textBytes > argumentBytesMax) refuse(this.#context, state, 'not enough memory');
    // A command may keep its arguments, so the budget also limits what a script can store at once.
    this.#context.surcharge(textBytes);
    const args = stack.texts(state, this.#context.followsSixthRevision);
    if (args === null) return null;
    let bytes = 0;
    for (let i = 0; i < args.length; i++) bytes += (args[i] as string).length;
    const argumentUnits = unitsPerArgument * args.length + bytes / argumentBytesPerUnit;
    this.#context.charge(unitsPerCall + argumentUnits);
    return args;
  }

  #singleField(state: LuaStatePointer, field: 'ok' | 'err'): number {
    const { machine } = this.#context;
    const { api } = machine;
    let text: string | null = null;
    if (api.lua_gettop(state) === 1 && machine.isString(state, 1)) text = machine.text(state, 1);
    const isValid = text !== null;
    if (text === null) text = 'ERR wrong number or type of arguments';
    else if (field === 'err') text = errorLine(text);
    api.lua_createtable(state, 0, 1);
    machine.pushText(state, text);
    machine.setField(state, isValid ? field : 'err');
    return 1;
  }

  #sha1(state: LuaStatePointer): number {
    const { machine } = this.#context;
    if (machine.api.lua_gettop(state) !== 1) this.#fail(state, 'wrong number of arguments');
    const text = machine.text(state, 1) ?? '';
    this.#context.charge(2 * text.length);
    machine.pushText(state, sha1(text));
    return 1;
  }

  #log(state: LuaStatePointer): number {
    const { machine } = this.#context;
    const { api } = machine;
    const count = api.lua_gettop(state);
    if (count < 2) this.#fail(state, 'redis.log() requires two arguments or more.');
    if (api.lua_isnumber(state, 1) === 0) {
      this.#fail(state, 'First argument must be a number (log level).');
    }
    const level = Math.trunc(this.#int(state));
    if (level < logLevels.LOG_DEBUG || level > logLevels.LOG_WARNING) {
      this.#fail(state, 'Invalid debug level.');
    }
    this.#context.surcharge(unitsPerLogMessage + unitsPerArgument * count);
    let message = '';
    for (let i = 2; i <= count; i++) {
      const part = machine.text(state, i) ?? '';
      if (message.length < logBytesMax) message += i === 2 ? part : ` ${part}`;
    }
    message = message.slice(0, logBytesMax);
    this.#context.surcharge(message.length);
    // NaN passes the check in the first revision.
    this.#host?.log(level || 0, message);
    return 0;
  }

  /** The first argument, which Redis assigns to an `int`. It is negative when out of range. */
  #int(state: LuaStatePointer): number {
    const value = this.#context.machine.api.lua_tonumber(state, 1);
    if (this.#context.isFirstRevision) return value;
    return Math.abs(value) < 2 ** 31 ? toCInt(value) : -1;
  }

  #setProtocol(state: LuaStatePointer): number {
    const { api } = this.#context.machine;
    if (api.lua_gettop(state) !== 1) this.#fail(state, 'redis.setresp() requires one argument.');
    const version = this.#int(state);
    if (version !== 2 && version !== 3) this.#fail(state, 'RESP version must be 2 or 3.');
    this.#context.protocol = version as 2 | 3;
    return 0;
  }

  /** Scripts are replicated as a whole, so the flags have no effect. */
  #setReplication(state: LuaStatePointer): number {
    const { api } = this.#context.machine;
    if (api.lua_gettop(state) !== 1) this.#fail(state, 'redis.set_repl() requires one argument.');
    const flags = this.#int(state);
    if (flags < 0 || flags > replicationFlags.REPL_ALL || !Number.isInteger(flags)) {
      const text = 'Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.';
      this.#fail(state, text);
    }
    return 0;
  }

  #checkCommand(state: LuaStatePointer): number {
    const { api } = this.#context.machine;
    const args = this.#arguments(state);
    if (args === null || args.length === 0) {
      const text = 'ERR Please specify at least one argument for this redis.acl_check_cmd() call';
      this.#fail(state, text.slice(4));
    }
    const isAllowed = this.#host?.isAllowed(args as string[]) ?? null;
    if (isAllowed === null) {
      this.#fail(state, 'Invalid command passed to redis.acl_check_cmd()');
    }
    if (this.#context.followsRedis8 && this.#host?.fitsArity?.(args as string[]) === false) {
      this.#fail(state, 'Wrong number of args for redis.acl_check_cmd()');
    }
    api.lua_pushboolean(state, Number(isAllowed));
    return 1;
  }

  /** Raises an error of the library, which has no position. */
  #fail(state: LuaStatePointer, text: string): never {
    const { machine } = this.#context;
    machine.api.lua_createtable(state, 0, 1);
    machine.pushText(state, `ERR ${text}`);
    machine.setField(state, 'err');
    machine.api.lua_error(state);
    throw new Error('lua_error returned');
  }
}

/** An error of a script as an error line: a single word gets the code `ERR`. */
function errorLine(text: string): string {
  const line = text.startsWith('-') ? text.slice(1) : text;
  return line.includes(' ') ? line : `ERR ${line}`;
}
