/**
 * The commands that cover all processes of all machines. Each first runs in the client's own
 * process, which checks its arguments and counts it once. Then the other processes are asked.
 */
import { sumOf } from '@kiwi/kernel';
import {
  encodedReply,
  hasOnlyIds,
  idsIn,
  slowCallsWanted,
  writeSlowCalls,
} from '@kiwi/redis-server';
import { contentOf } from '@kiwi/resp-protocol';
import { isSame, ownerOf } from '../process-name.ts';
import { isError } from '../replies.ts';
import { slowCallIn, slowRowsOf } from '../totals/answer-question.ts';
import { askProcesses } from '../totals/question.ts';
import type { Answers, Topic } from '../totals/question.ts';
import { numberOf, runHere } from '../spanning-call.ts';
import type { SpanningCall, SpanningCommand } from '../spanning-call.ts';

export const clientList = allowingGaps('CLIENT LIST', async (call) => {
  const own = runHere(call);
  if (isError(own)) return { reply: own, gap: null };
  const filters = call.args.slice(2);
  const { rows, gap } = await askOthers(call, 'clients', filters, idsIn(filters));
  const text = contentOf(own).replace(/^txt:/, '') + rows.join('');
  const shown = hasOnlyIds(filters) ? inOrder(filters.slice(1), text) : text;
  return {
    reply: encodedReply(call.session.reply.protocol, (reply) => reply.verbatim('txt', shown)),
    gap,
  };
});

export const clientKill: SpanningCommand = async (call) => {
  const { session, args } = call;
  const isOldForm = args.length === 3;
  const filters = isOldForm ? ['ADDR', args[2] as string, 'SKIPME', 'no'] : args.slice(2);
  // A client that kills itself keeps its connection only once its reply is known to come later.
  await Promise.resolve();
  session.flush();
  const own = runHere({ ...call, args: [...args.slice(0, 2), ...filters] });
  if (isError(own)) return own;
  // An address has one client, so it does not matter what other processes would say.
  if (isOldForm && numberOf(own) > 0) return '+OK\r\n';
  const { rows, gap } = await askOthers(call, 'kill', filters, idsIn(filters));
  const killed = numberOf(own) + sumOf(rows, ([count]) => Number(count));
  if (isOldForm && killed > 0) return '+OK\r\n';
  if (gap === null) return isOldForm ? failure(call, 'ERR No such client') : `:${killed}\r\n`;
  return failure(call, `INDETERMINATE ${gap}. The others have killed ${killed}`);
};

/** SLOWLOG GET and COMMANDLOG GET. */
export const slowCalls = allowingGaps('SLOWLOG GET', async (call) => {
  const { session, args } = call;
  const count = slowCallsWanted(args[2]);
  // As in Redis, the command does not show itself.
  const ownRows = slowRowsOf(session.context, count);
  const own = runHere(call);
  if (isError(own)) return { reply: own, gap: null };
  const { rows, gap } = await askOthers(call, 'slowCalls', [String(count)]);
  const calls = [...ownRows, ...rows].map(slowCallIn).sort((a, b) => b.atMs - a.atMs);
  return {
    reply: encodedReply(session.reply.protocol, (reply) =>
      writeSlowCalls(reply, calls.slice(0, count)),
    ),
    gap,
  };
});

export const slowCount: SpanningCommand = async (call) => {
  const own = runHere(call);
  if (isError(own)) return own;
  const { rows, gap } = await askOthers(call, 'slowCount');
  return gap === null
    ? `:${numberOf(own) + sumOf(rows, ([count]) => Number(count))}\r\n`
    : failure(call, `CLUSTERDOWN ${gap}`);
};

export function resetAll(topic: Topic): SpanningCommand {
  return async (call) => {
    const own = runHere(call);
    if (isError(own)) return own;
    const { gap } = await askOthers(call, topic);
    return gap === null
      ? own
      : failure(call, `INDETERMINATE ${gap}. The other processes are reset`);
  };
}

/** A list fails if a process is missing, unless the word REACHABLE follows the subcommand. */
function allowingGaps(
  name: string,
  gather: (call: SpanningCall) => Promise<{ reply: string; gap: string | null }>,
): SpanningCommand {
  return async (call) => {
    const allowsGaps = call.command.info.arity < 0 && /^reachable$/i.test(call.args[2] ?? '');
    const { reply, gap } = await gather(
      allowsGaps ? { ...call, args: call.args.toSpliced(2, 1) } : call,
    );
    if (gap === null || allowsGaps) return reply;
    return failure(call, `CLUSTERDOWN ${gap}. ${name} REACHABLE shows the rest`);
  };
}

/** @param ids the only clients that matter. A silent process that has none of them does no harm. */
function askOthers(
  { session, router }: SpanningCall,
  topic: Topic,
  words: readonly string[] = [],
  ids?: readonly number[],
): Promise<Answers> {
  const owners = ids?.map(ownerOf) ?? [null];
  const processes = router.network.otherProcesses.filter((one) =>
    owners.some((owner) => owner === null || isSame(owner, one)),
  );
  return askProcesses(router.network, session, processes, topic, words);
}

function inOrder(ids: readonly string[], text: string): string {
  const lines = new Map(text.match(/.*\n/g)?.map((line) => [Number.parseInt(line.slice(3)), line]));
  return ids.map((id) => lines.get(Number(id)) ?? '').join('');
}

function failure({ session, command }: SpanningCall, line: string): string {
  session.context.statistics.countError(line, command);
  return encodedReply(session.reply.protocol, (reply) => reply.error(line));
}
