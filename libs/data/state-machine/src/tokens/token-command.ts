import { CommandError, defaultEncodingLimits, notEveryMember } from '@kiwi/commands';
import type { CommandContext, DataCommand } from '@kiwi/commands';
import { revision } from '@kiwi/keyspace';
import { ReplyEncoder } from '@kiwi/resp-protocol';
import type { ReplySink } from '@kiwi/resp-protocol';
import type { LoggedCommands } from '../entry/logged-commands.ts';
import { callsWithoutToken, detailsIn, protocolIn, tokenCallsAt } from '../entry/token-frame.ts';
import type { Executor } from '../executor.ts';
import type { ScriptEngine } from '../scripts/script-engine.ts';
import type { Watches } from '../sessions/watches.ts';
import { InnerReply, runInner, unlessGuarded } from '../shards/inner-reply.ts';
import { recordedReply, recordReply } from './token-records.ts';

interface TokenHost {
  readonly watches: Watches;
  readonly commands: LoggedCommands;
  readonly executor: Executor;
  readonly scripts: ScriptEngine | null;
}

/** These errors are about the server and not about the call, so a later attempt may succeed. */
const refusals = /^(?:OOM|READONLY|LOADING) /;

/**
 * The logged form of ONCE; see `token-frame.ts`. Its key is that of the record, so the `SlotGate`
 * turns it back unless the record's slot is here.
 */
export function tokenCommand(host: TokenHost): DataCommand {
  const runner = new TokenRunner(host);
  return {
    name: 'token',
    arity: -tokenCallsAt,
    group: 'server',
    flags: ['noscript'],
    categories: [],
    keys: [{ type: 'range', first: 1, last: 1, step: 1, flags: ['RW'] }],
    since: '7.2.0',
    summary: 'Runs a write, unless its token has a record.',
    complexity: 'Depends on the write.',
    isLogged: true,
    runsScript: true,
    work: 'constant',
    handler: (context, args, reply) => runner.handle(context, args, reply),
  };
}

class TokenRunner {
  readonly #host: TokenHost;
  readonly #inner: InnerReply;

  constructor(host: TokenHost) {
    this.#host = host;
    this.#inner = new InnerReply(host.executor);
  }

  /** A script that has paused comes here again, and still finds no record. */
  handle(context: CommandContext, args: readonly string[], reply: ReplySink): void {
    const header = args[2] as string;
    const { refusal, lengths, watch } = detailsIn(header);
    const isUnchanged = watch === undefined || this.#host.watches.release(watch, watch.watcher);
    if (context.keyspace.revision < revision.sixth) throw new CommandError(notEveryMember);
    // The record comes first, because both a refusal and an abort would deny the first attempt.
    const recorded = recordedReply(context, args[1] as string, header);
    if (recorded !== null) return writeEncoded(reply, recorded);
    if (refusal !== undefined) throw new CommandError(refusal);
    if (!isUnchanged) return reply.nullArray();
    this.#inner.protocol = protocolIn(header);
    const hasRun = this.#runAlike(context, args, lengths !== undefined);
    const output = this.#inner.take();
    if (hasRun)
      recordReply(context, this.#host.executor.capacity, args[1] as string, header, output);
    writeEncoded(reply, output);
  }

  /** The reply becomes replicated state, so no setting of this node may shape it. */
  #runAlike(context: CommandContext, args: readonly string[], isTransaction: boolean): boolean {
    const { encodingLimits } = context;
    context.encodingLimits = defaultEncodingLimits;
    context.isReplyKept = true;
    try {
      if (isTransaction) return this.#runTransaction(context, callsWithoutToken(args));
      return this.#run(context, args.slice(tokenCallsAt));
    } finally {
      context.encodingLimits = encodingLimits;
      context.isReplyKept = false;
    }
  }

  #runTransaction(context: CommandContext, queued: readonly (readonly string[])[]): boolean {
    const { executor } = this.#host;
    const calls = unlessGuarded(context, queued, (args) => args, this.#inner);
    if (calls === null) return false;
    // The first reply is that of ONCE itself.
    this.#inner.array(1 + calls.length);
    this.#inner.ok();
    let hasRun = false;
    executor.beginTransaction();
    for (const call of calls) hasRun = this.#run(context, call) || hasRun;
    executor.endTransaction();
    return hasRun;
  }

  /** Returns false if the call was refused. A script that fails may have written before. */
  #run(context: CommandContext, call: readonly string[]): boolean {
    const { commands, executor, scripts } = this.#host;
    const inner = this.#inner;
    const command = commands.commandOf(call);
    const engine = command.runsScript === true ? scripts : null;
    const begun = engine?.control.running === null ? engine.work.begun : NaN;
    inner.lastError = null;
    runInner(executor, context, { command, args: call, db: context.db.index }, inner);
    if (inner.lastError === null) return true;
    return engine === null ? !refusals.test(inner.lastError) : engine.work.begun !== begun;
  }
}

/** Only the client's node has an encoder. */
function writeEncoded(reply: ReplySink, output: string | readonly string[]): void {
  if (!(reply instanceof ReplyEncoder)) return;
  if (typeof output === 'string') reply.raw(output);
  else for (const chunk of output) reply.raw(chunk);
}
