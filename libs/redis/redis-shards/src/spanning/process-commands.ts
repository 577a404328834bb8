/**
 * The commands that cover all processes of all machines. Each first runs in the client's own
 * process, which checks its arguments and counts it once. Then the other processes are asked.
 */
import {
  askProcesses,
  encodedReply,
  slowCallsWanted,
  totalOf,
  writeSlowCalls,
} from '@kiwi/redis-server';
import type { Answers } from '@kiwi/redis-server';
import type { Topic } from '@kiwi/rpc';
import { isError } from '../replies.ts';
import { numberOf, runHere } from '../spanning-call.ts';
import type { SpanningCall, SpanningCommand } from '../spanning-call.ts';
import { countSlowLog, readSlowLog, slowCallsOf } from '../totals/statistics-topics.ts';

/** SLOWLOG GET and COMMANDLOG GET. They fail if a process is missing, unless REACHABLE follows. */
export const slowCalls: SpanningCommand = async (call) => {
  const { session, command } = call;
  const allowsGaps = command.info.arity < 0 && /^reachable$/i.test(call.args[2] ?? '');
  const args = allowsGaps ? call.args.toSpliced(2, 1) : call.args;
  const count = slowCallsWanted(args[2]);
  // As in Redis, the command does not show itself.
  const ownCalls = slowCallsOf(session.context, count);
  const own = runHere({ ...call, args });
  if (isError(own)) return own;
  const { rows, gap } = await askOthers(call, readSlowLog, count);
  if (gap !== null && !allowsGaps) {
    return failure(call, `CLUSTERDOWN ${gap}. SLOWLOG GET REACHABLE shows the rest`);
  }
  const calls = [...ownCalls, ...rows].sort((a, b) => b.atMs - a.atMs);
  return encodedReply(session.reply.protocol, (reply) =>
    writeSlowCalls(reply, calls.slice(0, count)),
  );
};

export const slowCount: SpanningCommand = async (call) => {
  const own = runHere(call);
  if (isError(own)) return own;
  const answers = await askOthers(call, countSlowLog, null);
  return answers.gap === null
    ? `:${numberOf(own) + totalOf(answers)}\r\n`
    : failure(call, `CLUSTERDOWN ${answers.gap}`);
};

export function resetAll(topic: Topic<null, null>): SpanningCommand {
  return async (call) => {
    const own = runHere(call);
    if (isError(own)) return own;
    const { gap } = await askOthers(call, topic, null);
    return gap === null
      ? own
      : failure(call, `INDETERMINATE ${gap}. The other processes are reset`);
  };
}

function askOthers<Args, Row>(
  { session, router: { network } }: SpanningCall,
  topic: Topic<Args, Row>,
  args: NoInfer<Args>,
): Promise<Answers<Row>> {
  return askProcesses(network.peers, session, network.peers.others, topic, args);
}

function failure({ session, command }: SpanningCall, line: string): string {
  session.context.statistics.countError(line, command);
  return encodedReply(session.reply.protocol, (reply) => reply.error(line));
}
