import { beforeEach, describe, expect, it } from '@jest/globals';
import { QueueLedger } from './queue-ledger.ts';

describe('the ledger of a queue', () => {
  let ledger: QueueLedger;
  beforeEach(() => {
    ledger = new QueueLedger('q');
    for (let i = 0; i < 4; i++) ledger.pushed(ledger.next());
  });

  it('accepts that pushed numbers were popped or remain in order', () => {
    ledger.popAnswered(2);
    ledger.popAnswered(1);
    expect(ledger.settle([3, 4])).toEqual([]);
    ledger.popAnswered(3);
    expect(ledger.settle([4])).toEqual([]);
  });

  it('finds lost and duplicate numbers', () => {
    expect(ledger.settle([1, 2, 4]).join()).toMatch(/^q: 3 gone or out of order, and only 0 pops/);
    ledger.popAnswered(1);
    expect(ledger.settle([1, 2, 4])).toContain('q: 1 is there twice');
  });

  it('finds a wrong order, and numbers that were never pushed', () => {
    expect(ledger.settle([1, 3, 2, 4])).not.toEqual([]);
    expect(ledger.settle([1, 2, 3, 4, 5])).not.toEqual([]);
    ledger.popAnswered(3);
    expect(ledger.settle([1, 2, 4])).not.toEqual([]);
  });

  it('accepts that an unanswered pop gave a number back after others popped the next ones', () => {
    ledger.popLost();
    ledger.popAnswered(2);
    ledger.popAnswered(3);
    expect(ledger.settle([1, 4])).toEqual([]);
    expect(ledger.settle([1, 4])).toEqual([]);
    ledger.popAnswered(1);
    expect(ledger.settle([4])).toEqual([]);
  });

  it('accepts that two unanswered pops gave their numbers back in turn', () => {
    ledger.popLost();
    ledger.popLost();
    ledger.popAnswered(1);
    expect(ledger.settle([3, 2, 4])).toEqual([]);
    ledger.popAnswered(3);
    expect(ledger.settle([2, 4])).toEqual([]);
  });

  it('finds more numbers out of order than unanswered pops', () => {
    ledger.popLost();
    ledger.popAnswered(3);
    expect(ledger.settle([1, 2, 4])).not.toEqual([]);
    ledger.pushed(5);
    ledger.popAnswered(4);
    expect(ledger.settle([5, 1, 2])).not.toEqual([]);
  });

  it('accepts that an unanswered pop took a number, and that an unanswered push is present or not', () => {
    ledger.popLost();
    expect(ledger.settle([2, 3, 4])).toEqual([]);
    ledger.pushLost(5);
    expect(ledger.settle([2, 3, 4])).toEqual([]);
    ledger.pushLost(6);
    expect(ledger.settle([2, 3, 4, 6])).toEqual([]);
    expect(ledger.settle([2, 3, 4])).not.toEqual([]);
  });
});
