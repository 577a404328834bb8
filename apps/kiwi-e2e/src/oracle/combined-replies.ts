type Combiner = (replies: readonly string[]) => string;
type AskShard = (args: readonly string[]) => Promise<string>;

const first: Combiner = ([reply = '']) => reply;
const sum = (replies: readonly string[]): number =>
  replies.reduce((total, reply) => total + parseInt(reply.slice(1), 10), 0);
const withoutHead = (reply: string): string => reply.slice(reply.indexOf('\n') + 1);

const combiners = new Map<string, Combiner>([
  ...['hello', 'select', 'reset', 'unwatch', 'flushall', 'flushdb', 'function'].map(
    (name) => [name, first] as const,
  ),
  ['dbsize', (replies) => `:${sum(replies)}\r\n`],
  ['keys', (replies) => `*${sum(replies)}\r\n${replies.map(withoutHead).join('')}`],
  ['randomkey', (replies) => replies.find((reply) => /^\$\d/.test(reply)) ?? first(replies)],
]);

/** How a cluster client makes one reply from those of all shards. Undefined if it asks only one. */
export function combinerOf(name: string): Combiner | undefined {
  const combine = combiners.get(name);
  return combine && ((replies) => replies.find((one) => one.startsWith('-')) ?? combine(replies));
}

/** SCAN of one shard after the other. The cursor gets the shard as a prefix. */
export async function scanShards(
  shards: readonly AskShard[],
  args: readonly string[],
): Promise<string> {
  const [, shard = '0', own] = /^(\d+):(\d+)$/.exec(args[1] ?? '') ?? [];
  const ask = shards[Number(shard)] as AskShard;
  const reply = await ask(own === undefined ? args : args.with(1, own));
  return reply.replace(/^\*2\r\n\$\d+\r\n(\d+)/, (_, next: string) => {
    const nextShard = Number(shard) + Number(next === '0');
    const cursor = nextShard === shards.length ? '0' : `${nextShard}:${next}`;
    return `*2\r\n$${cursor.length}\r\n${cursor}`;
  });
}
