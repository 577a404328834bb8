import { beforeEach, expect, it } from '@jest/globals';
import { pageArguments, raisesFeedClock } from '@kiwi/commands';
import { formatStreamId, streamIdMax, streamIdMin } from '@kiwi/datatypes';
import { loadLua } from '@kiwi/scripting/node';
import { blockFrame } from '../frames/all-frames.ts';
import { FeedMember } from '../testing/feed-member.ts';

let member: FeedMember;

const position = () => formatStreamId(member.keyspace.feeds.clock.position);

beforeEach(() => {
  member = new FeedMember(loadLua);
});

it('a reader of a dropped feed cannot go on in a new one of that name', () => {
  member.apply('FEED CREATE f');
  const last = position();
  member.apply('FEED DROP f', 'SET missed value', 'FEED CREATE f');
  expect(member.read(`XREAD STREAMS __feed__:f ${last}`)).toMatch(/^-TRIMMED/);
});

it('an ordinary key with the name of a feed keeps nobody waiting', () => {
  const { waiters } = member.machine;
  member.apply('FEED CREATE f PREFIX k', 'SET __feed__:f text');
  member.apply(`${blockFrame.name} 1`, 'XREAD BLOCK 0 STREAMS __feed__:f $');
  member.apply('SET k 1');
  expect(waiters.size).toBe(0);
  member.apply('DEL __feed__:f', `${blockFrame.name} 2`, 'BLPOP __feed__:f 0', 'SET k 2');
  expect(waiters.size).toBe(1);
  member.apply('RPUSH __feed__:f element');
  expect(waiters.size).toBe(0);
});

it('a wait for the oldest record is logged, because a newer state may have none', () => {
  member.apply('FEED CREATE f MAXAGE 1');
  const first = position();
  member.apply('SET k 1');
  const needsNoWait = (id: string) => {
    const args = ['XREAD', 'BLOCK', '0', 'STREAMS', '__feed__:f', id];
    return member.machine.commands.commandOf(args).needsNoWait?.(member.keyspace, args);
  };
  expect([first, '0', '0-0'].map(needsNoWait)).toEqual([true, false, false]);
});

it('a member that knows no feed yet logs a raise, because its clock may still go back', () => {
  member.apply();
  const range = { after: streamIdMin, upTo: streamIdMax, count: 1, isReverse: false };
  const isLogged = (ms: number) => {
    const request = { ...range, name: 'f', wantsSummary: false, clockMin: { ms, seq: 0 } };
    return raisesFeedClock(member.keyspace, pageArguments(request));
  };
  expect([0, member.nowMs].map(isLogged)).toEqual([false, true]);
  member.apply('FEED CREATE f');
  expect([0, member.nowMs, member.nowMs + 1].map(isLogged)).toEqual([false, false, true]);
});
