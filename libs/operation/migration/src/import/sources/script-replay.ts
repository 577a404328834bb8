import { fitsCall, CommandError } from '@kiwi/commands';
import type { CommandContext, DataCommand } from '@kiwi/commands';
import { NullReply } from '@kiwi/resp-protocol';
import type { ReplySink } from '@kiwi/resp-protocol';
import { budgetSpent, ScriptVm, sha1 } from '@kiwi/scripting';
import type { CompiledScript, ScriptHost } from '@kiwi/scripting';
import { loadLua } from '@kiwi/scripting/node';

/** The last release that could write the calls of scripts to its file. */
const redisVersion = '6.2.0';
/** This is minutes of work, so it ends only a script that would never end. */
const budget = 10_000_000_000;
const compiledMax = 200;
/** Those releases sorted these replies for a script, so that a replay has the same result. */
const unordered = /^(?:smembers|sinter|sunion|sdiff|hkeys|hvals|keys)$/;
/** An error with one of these texts would not have happened in Redis. */
const ownLimits = [
  budgetSpent,
  'not enough memory',
  'overflow',
  'too complex',
  'nest',
  'fenv',
  'newproxy',
];

type Resolve = (args: readonly string[]) => DataCommand | undefined;

class KeptReply extends NullReply {
  readonly texts: string[] = [];
  errorLine: string | null = null;

  override bulk(text = ''): void {
    this.texts.push(text);
  }

  override bulkOrNull(text: string | null = null): void {
    if (text !== null) this.bulk(text);
  }

  override error(line = ''): void {
    this.errorLine ??= line;
  }
}

/** Runs the scripts of an append-only file. Before Redis 5, it has them instead of their writes. */
export class ScriptReplay {
  readonly #resolve: Resolve;
  readonly #sources = new Map<string, string>();
  readonly #compiled = new Map<string, CompiledScript>();
  #vm: ScriptVm | null = null;

  constructor(resolve: Resolve) {
    this.#resolve = resolve;
  }

  /** Returns the name of the script for EVALSHA. */
  load(source: string): string {
    const name = sha1(source);
    this.#sources.set(name, source);
    return name;
  }

  /** Executes SCRIPT. */
  manage([, action = '', source = '']: readonly string[]): void {
    if (/^load$/i.test(action)) this.load(source);
    else if (/^flush$/i.test(action)) this.#sources.clear();
    else throw new Error('the subcommand is unknown');
  }

  /**
   * Executes EVAL or EVALSHA, and returns the script's own error or null. As in Redis, the writes
   * before such an error stay.
   *
   * @throws Error if the script cannot do here what it did in Redis
   */
  run(call: readonly string[], outer: CommandContext): string | null {
    const [command = '', script = '', count = '', ...rest] = call;
    if (!/^\d+$/.test(count) || Number(count) > rest.length) {
      throw new Error('its number of keys is wrong');
    }
    const name = /^eval$/i.test(command) ? this.load(script) : script.toLowerCase();
    // The commands of a script are a client's, and its SELECT ends with it.
    const context = { ...outer, isRepeating: false, isInScript: true };
    let unknown: string | undefined;
    const host: ScriptHost = {
      call: (args, reply) => {
        if (this.#call(context, args, reply)) return;
        unknown ??= args[0];
        reply.error('ERR unknown command');
      },
      isAllowed: () => true,
      log: () => undefined,
    };
    const vm = (this.#vm ??= new ScriptVm({ module: loadLua(), redisVersion }));
    const keys = rest.splice(0, Number(count));
    const reply = new KeptReply();
    // Those releases began every script with the same seed.
    vm.run(this.#compile(vm, name), { keys, args: rest, host, budget, seed: 0, name }, reply);
    if (unknown !== undefined) throw new Error(`it calls ${unknown}, which an import cannot run`);
    const { errorLine } = reply;
    if (errorLine !== null && ownLimits.some((text) => errorLine.includes(text))) {
      throw new Error(errorLine);
    }
    return errorLine;
  }

  #compile(vm: ScriptVm, name: string): CompiledScript {
    const source = this.#sources.get(name);
    if (source === undefined) throw new Error('the file lacks this script');
    if (this.#compiled.size > compiledMax) this.#compiled.clear();
    const script = this.#compiled.get(name) ?? vm.compile(source);
    this.#compiled.set(name, script);
    return script;
  }

  /** Returns false for an unknown command. */
  #call(context: CommandContext, args: readonly string[], reply: ReplySink): boolean {
    const name = (args[0] ?? '').toLowerCase();
    const command = this.#resolve(args);
    if (command === undefined) return callWithoutData(context, name, args[1] ?? '', reply);
    try {
      if (!fitsCall(command, args)) reply.error('ERR wrong number of arguments');
      else if (unordered.test(name)) callSorted(context, command, args, reply);
      else command.handler(context, command.portableArgs?.(args) ?? args, reply);
    } catch (error) {
      if (!(error instanceof CommandError)) throw error;
      reply.error(error.message);
    }
    return true;
  }
}

function callSorted(
  context: CommandContext,
  command: DataCommand,
  args: readonly string[],
  reply: ReplySink,
): void {
  const kept = new KeptReply();
  command.handler(context, args, kept);
  if (kept.errorLine !== null) return reply.error(kept.errorLine);
  reply.array(kept.texts.length);
  for (const text of kept.texts.sort()) reply.bulk(text);
}

function callWithoutData(
  context: CommandContext,
  name: string,
  argument: string,
  reply: ReplySink,
): boolean {
  if (name === 'publish') reply.integer(0);
  else if (name === 'ping') reply.simple('PONG');
  else if (name === 'echo') reply.bulk(argument);
  else if (name === 'time') {
    reply.array(2);
    reply.bulk(String(Math.floor(context.nowMs / 1000)));
    reply.bulk('0');
  } else {
    const db = name === 'select' ? context.keyspace.databases[Number(argument)] : undefined;
    if (db === undefined) return false;
    context.db = db;
    reply.ok();
  }
  return true;
}
