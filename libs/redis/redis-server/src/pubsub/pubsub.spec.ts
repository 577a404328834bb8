import { beforeEach, describe, expect, it } from '@jest/globals';
import { silentLogger } from '@kiwi/kernel';
import { standInMember } from '../testing/member-view.ts';
import { gapTicksMax } from './arrivals.ts';
import { keptBytesMax, keptTicksMax } from './broadcast.ts';
import { receiptTicksMax } from './counts/count-feed.ts';
import { silentTicksMax } from './counts/peer-counts.ts';
import type { PubSubPeers } from './member.ts';
import { patienceTicks } from './order/inbox.ts';
import { PubSub } from './pubsub.ts';
import type { SubscriptionKind } from './subscriptions.ts';

interface Packet {
  readonly from: string;
  readonly to: string;
  readonly kind: number;
  readonly payload: Uint8Array;
}

let tasks: (() => void)[];
let packets: Packet[];
let nodes: Map<string, Node>;

class Node {
  readonly pubsub: PubSub;
  readonly heard: string[] = [];
  leader: string | null;
  receive: Parameters<PubSubPeers['onMessage']>[0] = () => undefined;
  link: Parameters<PubSubPeers['onLink']>[0] = () => undefined;

  constructor(id: string, incarnation = 1) {
    const peers: PubSubPeers = {
      ids: ['1', '2'].filter((other) => other !== id),
      send: (to, kind, payload) => packets.push({ from: id, to, kind, payload }) > 0,
      onMessage: (handler) => (this.receive = handler),
      onLink: (handler) => (this.link = handler),
    };
    this.leader = id;
    const member = standInMember(Number(id), { peers, incarnation, leader: () => this.leader });
    this.pubsub = new PubSub(member, (task) => tasks.push(task), silentLogger);
    nodes.set(id, this);
  }

  /** Returns a test of whether the subscription is confirmed. */
  subscribe(name: string, kind: SubscriptionKind = 'channel'): () => boolean {
    let isConfirmed = false;
    this.pubsub.subscriptions[kind].add(name, {
      deliver: (message) => void this.heard.push(message.encoded(2).split('\r\n').at(-2) ?? ''),
      takesOld: () => true,
      missed: () => void this.heard.push('(missed)'),
    });
    this.pubsub.census.changed(kind, name);
    this.pubsub.census.whenKnown(() => (isConfirmed = true));
    return () => isConfirmed;
  }

  publish(message: string): number {
    return this.pubsub.publish({ isSharded: false, channel: 'news', message }, null);
  }
}

/** Ends the turn, and returns what the nodes have sent. */
function takeSent(): Packet[] {
  while (tasks.length > 0) tasks.shift()?.();
  return packets.splice(0);
}

function deliver(sent: readonly Packet[]): void {
  for (const { from, to, kind, payload } of sent) nodes.get(to)?.receive(from, kind, payload);
}

function settle(): void {
  for (let sent = takeSent(); sent.length > 0; sent = takeSent()) deliver(sent);
}

function tick(node: Node, times: number, carry: () => unknown = takeSent): void {
  for (let i = 0; i < times; i++) {
    node.pubsub.tick();
    carry();
  }
}

let one: Node;
let two: Node;

beforeEach(() => {
  tasks = [];
  packets = [];
  nodes = new Map<string, Node>();
  one = new Node('1');
  two = new Node('2');
  one.link('2', true);
  two.link('1', true);
  settle();
});

describe('the count of subscribers', () => {
  it('includes a subscription everywhere before it is confirmed', () => {
    const isConfirmed = two.subscribe('news');
    two.subscribe('n*', 'pattern');
    two.subscribe('news', 'shard');
    deliver(takeSent());
    expect([one.publish('m'), isConfirmed()]).toEqual([2, false]);
    settle();
    expect(isConfirmed()).toBe(true);
  });

  it('confirms many subscriptions only after the last update', () => {
    const confirmed = Array.from({ length: 900 }, (_, i) => two.subscribe(`${i}`.padEnd(1_000)));
    while (confirmed[0]?.() === false) deliver(takeSent());
    expect(one.pubsub.census.names('channel')).toHaveLength(900);
  });

  it('waits once for a silent peer, which learns everything when it returns', () => {
    const isConfirmed = two.subscribe('news');
    takeSent();
    expect(isConfirmed()).toBe(false);
    tick(two, receiptTicksMax);
    const isNextConfirmed = two.subscribe('news');
    takeSent();
    expect([isConfirmed(), isNextConfirmed()]).toEqual([true, true]);
    tick(two, 1, settle);
    expect(one.publish('m')).toBe(2);
  });

  it('notices a lost update by the next sign of life', () => {
    const isConfirmed = two.subscribe('news');
    takeSent();
    tick(two, 1, settle);
    expect([one.publish('m'), isConfirmed()]).toEqual([1, true]);
  });

  it('leaves out a peer that is silent, or whose link has ended', () => {
    two.subscribe('news');
    settle();
    tick(one, silentTicksMax - 1);
    expect(one.publish('m')).toBe(1);
    tick(one, 1);
    expect([one.publish('m'), one.pubsub.census.forScripts.count('channel', 'news')]).toEqual([
      0, 1,
    ]);
    tick(one, 13);
    expect(one.pubsub.memoryBytes).toBe(0);
    tick(two, 1, settle);
    expect(one.publish('m')).toBe(1);
    one.link('2', false);
    expect(one.publish('m')).toBe(0);
    // A third member relays.
    settle();
    expect(one.publish('m')).toBe(1);
  });

  it('waits for a leader, but only for a bounded time', () => {
    two.leader = null;
    const isConfirmed = two.subscribe('news');
    settle();
    expect(isConfirmed()).toBe(false);
    two.leader = '1';
    two.pubsub.census.leaderChanged();
    settle();
    expect(isConfirmed()).toBe(true);
    two.leader = null;
    const isNextConfirmed = two.subscribe('news');
    tick(two, receiptTicksMax, settle);
    expect(isNextConfirmed()).toBe(true);
  });

  it('stays exact for scripts while a peer sends everything anew', () => {
    const names = Array.from({ length: 900 }, (_, i) => `${i}`.padEnd(1_000));
    for (const name of names) two.subscribe(name);
    settle();
    const { forScripts } = one.pubsub.census;
    one.link('2', false);
    for (let sent = takeSent(); sent.length > 0; sent = takeSent()) {
      deliver(sent);
      const counts = Array.from(forScripts.names('channel'), (name) =>
        forScripts.count('channel', name),
      );
      expect(counts).toEqual(names.map(() => 1));
    }
    expect(one.pubsub.census.names('channel')).toHaveLength(900);
  });

  it('starts anew with a peer that has restarted', () => {
    one.subscribe('news');
    two.subscribe('news');
    settle();
    const restarted = new Node('2', 2);
    restarted.link('1', true);
    settle();
    expect([one.publish('m'), restarted.publish('m')]).toEqual([1, 1]);
  });
});

describe('the messages of plain PUBLISH', () => {
  beforeEach(() => {
    two.subscribe('news');
    settle();
  });

  it('arrive once and in order, although later ones have overtaken them', () => {
    one.publish('first');
    const relayed = takeSent();
    one.publish('second');
    one.publish('third');
    settle();
    deliver(relayed);
    expect(two.heard).toEqual(['first', 'second', 'third']);
  });

  it('arrive late if the last ones are lost, and are then no longer kept', () => {
    one.publish('first');
    tick(one, keptTicksMax);
    two.link('1', true);
    one.link('2', true);
    settle();
    expect(two.heard).toEqual(['first']);
    tick(two, 1, settle);
    tick(one, 1, settle);
    tick(two, 1);
    expect([one.pubsub.keptBytes, two.heard]).toEqual([0, ['first']]);
  });

  it.each([
    ['too old', 'first', keptTicksMax + 1],
    ['too large', 'x'.repeat(keptBytesMax), 0],
  ])('are missed if they are %s to be kept', (_, message, ticks) => {
    one.publish(message);
    takeSent();
    tick(one, ticks);
    one.publish('second');
    settle();
    expect(two.heard).toEqual(['(missed)']);
  });

  it('are missed if their sender does not repeat them, as a dead or older one', () => {
    one.publish('first');
    takeSent();
    one.publish('second');
    deliver(takeSent());
    tick(two, gapTicksMax);
    expect(two.heard).toEqual([]);
    tick(two, 1);
    expect(two.heard).toEqual(['(missed)']);
  });

  it('of a restarted member arrive, although its link came late', () => {
    one = new Node('1', 2);
    one.publish('first');
    takeSent();
    tick(one, 1, settle);
    expect(two.heard).toEqual(['first']);
  });

  it('from before the start of a member are not delivered to its subscribers', () => {
    one.publish('first');
    takeSent();
    two = new Node('2', 2);
    two.subscribe('news');
    tick(one, 1, settle);
    expect(two.heard).toEqual(['(missed)']);
  });

  it('are awaited while their member is heard, but not for ever', () => {
    const reached: number[] = [];
    const wait = (position: number) =>
      two.pubsub.waits.add('0.1.1', position, (_, at) => void reached.push(at));
    one.publish('first');
    wait(1);
    expect(reached).toEqual([]);
    settle();
    wait(2);
    tick(two, patienceTicks);
    expect(reached).toEqual([1]);
    tick(two, 1);
    wait(3);
    two.link('1', false);
    expect(reached).toEqual([1, 2, 3]);
  });
});
