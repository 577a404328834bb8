import { beforeEach, describe, expect, it } from '@jest/globals';
import { heldBytesMax, Inbox } from './inbox.ts';

describe('the inbox of a subscriber', () => {
  let inbox: Inbox;
  let released: string[];
  let asked: string[];
  let canAsk: boolean;

  beforeEach(() => {
    released = [];
    asked = [];
    canAsk = true;
    inbox = new Inbox({
      release: (message) => void released.push(message),
      ask: (route, position) => canAsk && asked.push(`${route}:${position}`) > 0,
      missed: () => void released.push('(missed)'),
    });
  });

  /** @param at route and position */
  const receive = (message: string, at: string, after = '', label = '') => {
    const [route = '', position] = at.split(':');
    inbox.receive({ route, position: Number(position), after, label }, message);
  };

  it('lets a message wait for those of its connection on another route', () => {
    receive('plain', '0.1.1:1', '0:7');
    receive('behind it', '0.1.1:2');
    receive('of another member', '0.2.1:1');
    receive('logged', '0:7');
    receive('of the same entry', '0:7');
    expect(released).toEqual(['of another member', 'logged', 'of the same entry']);
    expect(asked).toEqual(['0:7']);
    inbox.reached('0', 7);
    expect(released.slice(3)).toEqual(['plain', 'behind it']);
  });

  it('keeps the order of a connection that changes its route back and forth', () => {
    receive('fourth', '1:9', '0.1.1:2,0:7');
    receive('first', '0.1.1:1');
    receive('third', '0.1.1:2', '0:7');
    inbox.reached('0.1.1', 2);
    receive('second', '0:7', '0.1.1:1');
    inbox.reached('0', 7);
    expect(released).toEqual(['first', 'second', 'third', 'fourth']);
  });

  it('drops a message that it has given up', () => {
    canAsk = false;
    receive('second', '0:7', '0.1.1:1');
    receive('first', '0.1.1:1');
    expect(released).toEqual(['second', '(missed)']);
  });

  it('drops the late message of a command whose outcome was unknown', () => {
    receive('second', '0.2.1:1', '!a:1', '!a:2');
    receive('first', '0.1.1:5', '', '!a:1');
    receive('of another connection', '0.1.1:6', '', '!b:1');
    expect(released).toEqual(['second', '(missed)', 'of another connection']);
  });

  it('gives up waiting before it holds too much', () => {
    const large = 'm'.repeat(heldBytesMax / 2);
    receive(large, '0.1.1:1', '0:7');
    expect(released).toHaveLength(0);
    receive(large, '0.1.1:2', '0:7');
    receive('logged', '0:7');
    expect(released.map((one) => one === large || one)).toEqual([true, true, '(missed)']);
  });
});
