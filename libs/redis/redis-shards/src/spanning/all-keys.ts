/**
 * The commands for all keys of a database. Slots may move while the shards are asked.
 *
 * - A read asks each shard for certain slots. The reply names those that it has covered, and the
 *   rest is asked for again. So no key is missed, and none counts twice.
 * - A change first lets all moves end, and holds back new ones. So each key meets it once.
 */
import { sumOf } from '@kiwi/kernel';
import { slotOfScanCursor } from '@kiwi/keyspace';
import { contentOf, encodeCommand } from '@kiwi/resp-protocol';
import {
  allShards,
  allSlots,
  differenceOf,
  intersectionOf,
  isInRange,
  parseSlots,
  slotsText,
} from '@kiwi/sharding';
import type { SlotRange, SlotRanges, SlotTable } from '@kiwi/sharding';
import { refusalOfCrossing } from '@kiwi/state-machine';
import { encodeRequest, proxyRequest } from '../proxy/proxy-protocol.ts';
import type { HeldShard } from '../proxy/proxy-protocol.ts';
import { isError, slotsMoving } from '../replies.ts';
import { numberOf } from '../spanning-call.ts';
import type { SpanningCall, SpanningCommand } from '../spanning-call.ts';
import { replyToChange } from './all-shards.ts';

const tooLong = `-${slotsMoving}\r\n`;
const lastSlot = (allSlots[0] as SlotRange).last;

/** The present table, and then newer ones until the time of a request is over. */
async function* tablesOf({ session, router }: SpanningCall): AsyncGenerator<SlotTable, void> {
  const { clock } = session.context;
  const endMs = clock.now() + router.network.requestTimeoutMs;
  yield router.channels.takeTable();
  while (clock.now() < endMs && !session.closed) yield await router.channels.nextTable();
}

/** The reply for those of the wanted slots that a shard has. It is empty if that has none. */
async function readSlots(
  { router: { channels }, args }: SpanningCall,
  shard: number,
  wanted: SlotRanges,
): Promise<{ readonly covered: SlotRanges; readonly reply: string }> {
  // A shard that is as it was founded has no foreign keys, and turns back if it is not.
  const isNarrowed = channels.table.epochOf(shard) > 0;
  const narrowing = isNarrowed ? [encodeCommand([proxyRequest.slots, slotsText(wanted)])] : [];
  const request = Buffer.concat([...narrowing, encodeCommand(args)]);
  const reply = await channels.askOnce(shard, 'read', request);
  if (reply === null) return { covered: [], reply: '' };
  const head = isNarrowed ? /^\*2\r\n\$\d+\r\n(.*)\r\n/.exec(reply) : null;
  if (head === null) return { covered: wanted, reply };
  const covered = parseSlots(head[1] as string) ?? [];
  return { covered, reply: covered.length === 0 ? '' : reply.slice(head[0].length) };
}

function ownersOf(table: SlotTable, slots: SlotRanges) {
  return allShards(table.count)
    .map((shard) => ({ shard, wanted: intersectionOf(slots, table.slotsOf(shard)) }))
    .filter(({ wanted }) => wanted.length > 0);
}

/** A read of all slots. It fails if one shard does. */
function combining(combine: (replies: readonly string[]) => string): SpanningCommand {
  return async (call) => {
    const replies: string[] = [];
    let left = allSlots;
    for await (const table of tablesOf(call)) {
      const asked = ownersOf(table, left).map(({ shard, wanted }) =>
        readSlots(call, shard, wanted),
      );
      for (const { covered, reply } of await Promise.all(asked)) {
        if (isError(reply)) return reply;
        if (reply !== '') replies.push(reply);
        left = differenceOf(left, covered);
      }
      if (left.length === 0) return combine(replies);
    }
    return tooLong;
  };
}

function joinArrays(arrays: readonly string[]): string {
  const items = arrays.map((array) => array.slice(array.indexOf('\n') + 1));
  return `*${sumOf(arrays, numberOf)}\r\n${items.join('')}`;
}

export const dbSize = combining((replies) => `:${sumOf(replies, numberOf)}\r\n`);

export const keys = combining(joinArrays);

/** Asks the shards in random order until one has a key. */
export const randomKey: SpanningCommand = async (call) => {
  let left = allSlots;
  for await (const table of tablesOf(call)) {
    for (const owners = ownersOf(table, left); owners.length > 0;) {
      const at = Math.floor(call.session.context.random.next() * owners.length);
      const [{ shard, wanted }] = owners.splice(at, 1) as [(typeof owners)[number]];
      const { covered, reply } = await readSlots(call, shard, wanted);
      left = differenceOf(left, covered);
      if (left.length === 0 || !/^(?:\$-1|_|$)/.test(reply)) return reply;
    }
  }
  return tooLong;
};

/** The cursor names a slot, and with it the shard. A short page goes on in the next shard. */
export const scan: SpanningCommand = async (call) => {
  const { args } = call;
  const countAt = args.findLastIndex((arg, i) => i % 2 === 0 && /^count$/i.test(arg));
  const wanted = countAt < 0 ? 10 : Number(args[countAt + 1]);
  let cursor = args[1] as string;
  const pages: string[] = [];
  do {
    const page = await scanPage({ ...call, args: args.with(1, cursor) });
    if (typeof page === 'string') return page;
    pages.push(page.keys);
    cursor = page.cursor;
    if (!page.endsRange) break;
  } while (cursor !== '0' && sumOf(pages, numberOf) < wanted);
  return `*2\r\n$${cursor.length}\r\n${cursor}\r\n${joinArrays(pages)}`;
};

/** A page from the neighbouring slots that one shard has from the cursor on, or an error. */
async function scanPage(call: SpanningCall) {
  const cursor = Number(call.args[1]);
  // The owner of the last slot explains what is wrong with any other cursor.
  const first =
    (Number.isInteger(cursor) && cursor >= 0 ? slotOfScanCursor(cursor) : null) ?? lastSlot;
  for await (const table of tablesOf(call)) {
    const shard = table.ownerOf(first);
    const { last } = table.slotsOf(shard).find((range) => isInRange(range, first)) as SlotRange;
    const { covered, reply } = await readSlots(call, shard, [{ first, last }]);
    const [range, ...others] = covered;
    if (range?.first !== first || others.length > 0) continue;
    const head = /^\*2\r\n\$\d+\r\n(\d+)\r\n/.exec(reply);
    if (head === null) return reply;
    const next = head[1] as string;
    const endsRange = next === '0' || (slotOfScanCursor(Number(next)) ?? 0) > range.last;
    const behind = range.last === lastSlot ? '0' : String(range.last + 1);
    return { keys: reply.slice(head[0].length), cursor: endsRange ? behind : next, endsRange };
  }
  return tooLong;
}

/** What keeps slots from moving during one command. */
interface Hold {
  readonly holder: string;
  /** The shards that wait for the word that it has ended. */
  readonly shards: Set<number>;
}

/** FLUSHALL, FLUSHDB and SWAPDB. */
export const changeKeys: SpanningCommand = async (call) => {
  const { session, router } = call;
  const hold: Hold = { holder: `${session.id}:${session.context.clock.now()}`, shards: new Set() };
  const reply = await changeEachShard(call, hold);
  const request = encodeRequest(proxyRequest.resume, hold.holder);
  for (const shard of hold.shards) router.channels.to(shard).tell(request);
  return reply;
};

async function changeEachShard(call: SpanningCall, hold: Hold): Promise<string> {
  const { channels } = call.router;
  /** The reply of each shard that has not turned it back, with the slots that it had. */
  const done = new Map<number, { readonly reply: string; readonly slots: string }>();
  const replies = (count: number) => allShards(count).map((one) => done.get(one)?.reply ?? tooLong);
  const partly = () => replyToChange(replies(Math.max(-1, ...done.keys()) + 2));
  let mayMove = channels.takeTable().highestEpoch > 0;
  for await (const known of tablesOf(call)) {
    const table = mayMove ? await holdMoves(call, known, hold) : known;
    if (typeof table === 'string' && done.size === 0) return table;
    if (typeof table === 'string') break;
    if (table === null || table.undecided.length > 0) continue;
    // A database that has been pinned meanwhile must get no keys outside shard 0.
    const crossing = refusalOfCrossing(table.pinned, 0, call.command.info, call.args);
    if (crossing !== null && !table.hasOneOwner)
      return done.size > 0 ? partly() : `-${crossing}\r\n`;
    // A slot that has gone from one kind of shard to the other would meet it twice, or never.
    const slotsOf = (shard: number) => slotsText(table.slotsOf(shard));
    if ([...done].some(([shard, { slots }]) => slots !== slotsOf(shard))) break;
    const change = async (shard: number): Promise<void> => {
      const reply = await channels.askOnce(shard, 'write', encodeCommand(call.args));
      if (reply !== null) done.set(shard, { reply, slots: slotsOf(shard) });
    };
    const shards = allShards(table.count);
    await Promise.all(shards.filter((shard) => !done.has(shard)).map(change));
    if (shards.every((shard) => done.has(shard))) return replyToChange(replies(table.count));
    mayMove = true;
  }
  return partly();
}

/** The table once no slot is moving. Null: one still is. A text is the error of a shard. */
async function holdMoves({ router, command }: SpanningCall, { count }: SlotTable, hold: Hold) {
  const { channels, network } = router;
  const ask = (shard: number) =>
    channels.ask(shard, 'read', [proxyRequest.hold, hold.holder, command.info.name]);
  const replies = await Promise.all(allShards(count).map(ask));
  const failure = replies.find(isError);
  if (failure !== undefined) return network.count === count ? failure : null;
  const held = replies.map((reply) => JSON.parse(contentOf(reply)) as HeldShard);
  for (const [shard, { ownership, canResume = false }] of held.entries()) {
    network.learn(shard, ownership);
    if (canResume) hold.shards.add(shard);
  }
  const table = channels.takeTable();
  const isAtRest = table.isSettled && table.count === count && !held.some((one) => one.isMoving);
  return isAtRest ? table : null;
}
