import { encodedReply, sectionsNamed } from '@kiwi/redis-server';
import { contentOf } from '@kiwi/resp-protocol';
import { allShards } from '@kiwi/sharding';
import { proxyRequest } from '../proxy/proxy-protocol.ts';
import { isError } from '../replies.ts';
import { figuresOf, hasTotals, withTotals } from '../totals/info-totals.ts';
import { runHere, unlessLate } from '../spanning-call.ts';
import type { SpanningCall, SpanningCommand } from '../spanning-call.ts';

const keyspaceSection = /^# Keyspace\r\n(?:.+\r\n)*/m;
const databaseLines = /^db(\d+):keys=(\d+),expires=(\d+),avg_ttl=(\d+)(?:,subexpiry=(\d+))?/gm;
const replicationSection = /^# Replication\r\n(?:.+\r\n)*/m;
const followingLine = /^(?:slave_read_repl_offset|kiwi_master_)/m;
const leftOutLines = /^kiwi_left_out_keys:(\d+)\r\nkiwi_left_out:(.*)\r\n/m;

/**
 * INFO describes this process, but has the totals of all processes and the keys of all shards.
 * While the cluster follows a Redis, the replication section is that of the shard that is furthest
 * behind. Clients send INFO to see whether a server is ready, so a missing part is no error.
 */
export const info: SpanningCommand = async (call) => {
  const { session, args } = call;
  const { context } = session;
  const { index, count } = call.router.network;
  const sections = sectionsNamed(args.slice(1));
  const own = sections.some(hasTotals) ? figuresOf(context) : null;
  let text = contentOf(runHere(call)).replace(/^txt:/, '');
  const asksShards = keyspaceSection.test(text) || replicationSection.test(text);
  // Many clients send INFO without a section as soon as they connect.
  const [others, texts] = await Promise.all([
    own && (args.length === 1 ? call.router.figures.recent() : call.router.figures.fresh()),
    asksShards ? sectionsOfShards(call) : [],
  ]);
  const missing = count - texts.length;
  text = text
    .replace(keyspaceSection, () => keyspaceOf(texts, missing))
    .replace(replicationSection, (section) =>
      withAllLeftOut(furthestBehind(texts, missing) ?? section, texts),
    );
  if (own && others) text = withTotals(text, { index, count }, own, others);
  return encodedReply(session.reply.protocol, (reply) => reply.verbatim('txt', text));
};

/** The client's own proxies answer, because they have seen its writes. */
async function sectionsOfShards({ session, router }: SpanningCall): Promise<string[]> {
  const askFor = (shard: number) =>
    router.channels.ask(shard, 'read', [proxyRequest.info, 'keyspace', 'replication']);
  const replies = await Promise.all(
    allShards(router.network.count).map((shard) => unlessLate(session, askFor(shard))),
  );
  return replies.filter((reply): reply is string => reply !== null && !isError(reply));
}

function keyspaceOf(texts: readonly string[], missing: number): string {
  const databases: { keys: number; expires: number; ttlSum: number; hashes: number }[] = [];
  for (const line of texts.join('').matchAll(databaseLines)) {
    const [, db = 0, keys = 0, expires = 0, ttl = 0, hashes = NaN] = line.map(Number);
    const sum = (databases[db] ??= { keys: 0, expires: 0, ttlSum: 0, hashes: 0 });
    sum.keys += keys;
    sum.expires += expires;
    sum.ttlSum += ttl * expires;
    // The sum is NaN if one shard does not know its number.
    sum.hashes += hashes;
  }
  const lines = databases.map(
    ({ keys, expires, ttlSum, hashes }, db) =>
      `db${db}:keys=${keys},expires=${expires},avg_ttl=${Math.round(ttlSum / (expires || 1))}` +
      `${Number.isNaN(hashes) ? '' : `,subexpiry=${hashes}`}\r\n`,
  );
  return `# Keyspace\r\n${lines.join('')}${missing > 0 ? `missing_shards:${missing}\r\n` : ''}`;
}

function furthestBehind(texts: readonly string[], missing: number): string | undefined {
  // In mode `redirect`, followers are replicas too, but of the leaders of other shards.
  if (!texts.some((text) => followingLine.test(text))) return undefined;
  const isUp = 'master_link_status:up';
  const offsetOf = (section: string) => {
    if (section.includes('kiwi_master_data_missing')) return -3;
    if (section.includes('kiwi_master_link_fault')) return -2;
    return section.includes(isUp) ? Number(/slave_repl_offset:(\d+)/.exec(section)?.[1]) : -1;
  };
  const [last] = texts
    .map((text) => replicationSection.exec(text)?.[0] ?? '')
    .filter((section) => section.includes('master_sync_in_progress'))
    .sort((a, b) => offsetOf(a) - offsetOf(b));
  return missing > 0 ? last?.replace(isUp, 'master_link_status:down') : last;
}

/** Each shard knows only which of its own keys were left out. */
function withAllLeftOut(section: string, texts: readonly string[]): string {
  const found = texts.map((text) => leftOutLines.exec(text)).filter((match) => match !== null);
  if (found.length === 0) return section;
  const count = found.reduce((sum, [, keys]) => sum + Number(keys), 0);
  const names = found.flatMap(([, , shown]) => shown || []).join(', ');
  return `${section.replace(leftOutLines, '')}kiwi_left_out_keys:${count}\r\nkiwi_left_out:${names}\r\n`;
}
