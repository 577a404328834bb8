import { beforeEach, describe, expect, it } from '@jest/globals';
import { silentLogger } from '@kiwi/kernel';
import type { MemberView } from '../node-view.ts';
import { PubSub } from '../pubsub/pubsub.ts';
import { memberView, standInMember } from '../testing/member-view.ts';
import { SentinelMaster } from './sentinel-master.ts';

describe('The master of Sentinel clients', () => {
  const node = {
    nodeId: '1',
    leader: null as string | null,
    members: [] as MemberView[],
    get leaderAddress() {
      return this.leader === null ? null : { host: 'host', port: 7000 + Number(this.leader) };
    },
  };
  let pubsub: PubSub;
  let master: SentinelMaster;
  let later: (() => void)[];

  beforeEach(() => {
    later = [];
    pubsub = new PubSub(standInMember(1), () => undefined, silentLogger);
    master = new SentinelMaster({
      node,
      pubsub,
      settings: { sentinelName: 'mymaster' },
      later: (task) => later.push(task),
    });
  });

  /** Returns the messages that a new subscriber receives. */
  const subscribe = (kind: 'channel' | 'pattern', name: string): string[] => {
    const received: string[] = [];
    const deliver = (message: { encoded(protocol: 2): string }) =>
      received.push(message.encoded(2).split('\r\n').at(-2) ?? '');
    pubsub.subscriptions[kind].add(name, {
      missed: () => undefined,
      takesOld: () => true,
      deliver,
    });
    return received;
  };
  const lead = (...leaders: (string | null)[]): void => {
    for (const leader of leaders) {
      node.leader = leader;
      master.leaderChanged();
    }
  };
  const pass = (): void => {
    for (const task of later.splice(0)) task();
  };

  it('tells subscribers about each new leader', () => {
    const told = [subscribe('channel', '+switch-master'), subscribe('pattern', '+s*')];
    lead('1', null, '1', null);
    expect(later).toEqual([]);
    lead('2', '2', '3');
    pass();
    const messages = ['mymaster host 7001 host 7002', 'mymaster host 7002 host 7003'];
    expect(told).toEqual([messages, messages]);
  });

  it('does not tell those who subscribed after the change', () => {
    const early = subscribe('channel', '+switch-master');
    const other = subscribe('channel', 'news');
    lead('1', '2');
    const late = subscribe('channel', '+switch-master');
    pass();
    expect([early.length, other.length, late.length]).toEqual([1, 0, 0]);
  });

  it('tells about replicas that come, fail and return, once a Sentinel client has asked', () => {
    const told = ['+slave', '+sdown', '-sdown'].map((channel) => subscribe('channel', channel));
    const look = (...reachable: boolean[]): number[] => {
      const replicas = reachable.map((one, i) =>
        memberView(`${i + 2}`, { reachable: one, replicaPort: 9000 }),
      );
      node.members = [memberView('1'), ...replicas];
      master.lookAtMembers();
      return told.map(({ length }) => length);
    };
    lead('1');
    look(false);
    expect(look(true)).toEqual([0, 0, 0]);
    master.isCalled('mymaster');
    expect(look(true)).toEqual([0, 0, 0]);
    expect(look(true, true)).toEqual([1, 0, 0]);
    expect(look(false, true)).toEqual([1, 1, 0]);
    expect(look(false, true)).toEqual([1, 1, 0]);
    expect(look(true, true)).toEqual([1, 1, 1]);
    expect(told[1]).toEqual(['slave host2:9000 host2 9000 @ mymaster host 7001']);
  });

  it('has every name that clients use', () => {
    const told = subscribe('channel', '+switch-master');
    expect(['cache', 'mymaster', 'cache'].every((name) => master.isCalled(name))).toBe(true);
    lead('1', '2');
    pass();
    expect(told.map((message) => message.split(' ')[0])).toEqual(['mymaster', 'cache']);
  });

  it('remembers a limited number of names, and always the configured one', () => {
    const told = subscribe('channel', '+switch-master');
    for (let i = 0; i < 500; i++) {
      master.isCalled(`name-${i}`);
      master.isCalled('often');
    }
    lead('1', '2');
    pass();
    expect(told).toHaveLength(101);
    expect(told[0]).toMatch('mymaster');
    expect(told.at(-1)).toMatch('often');
    expect(['', 'a b', 'x'.repeat(256)].some((name) => master.isCalled(name))).toBe(false);
  });
});
