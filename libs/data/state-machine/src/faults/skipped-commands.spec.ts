import { describe, expect, it } from '@jest/globals';
import type { Entry } from '@kiwi/raft-core';
import { loadLua } from '@kiwi/scripting/node';
import { encodeScriptEntry, encodeSkipEntry } from '../entry/control-entries.ts';
import { transactionFrames } from '../testing/transaction-frames.ts';
import { batchOf, entryOf, FaultyMember, framesOf } from '../testing/faulty-member.ts';

const id = '1-2-00c0ffee';
const set = (key: string) => ['SET', key, '1'];
const frames = framesOf(set('a'), ['APPEND', 'bad', 'x'], set('b'));
const keys = ['a', 'bad', 'b', 'c'];
const next = batchOf(2, framesOf(set('c')));
const skip = (index: number) => entryOf(index, encodeSkipEntry(id, 0));

function applied(member: FaultyMember, ...entries: Entry[]): string[] {
  for (const entry of entries) member.machine.apply([entry]);
  return member.existing(...keys);
}

function told(...ids: string[]): FaultyMember {
  const member = new FaultyMember(loadLua);
  member.machine.skips.request(ids);
  return member;
}

describe('a request to skip a command', () => {
  it('holds its entry and all later ones back until the log has decided', () => {
    const member = told(id);
    expect(applied(member, batchOf(1, frames), next)).toEqual([]);
    expect([member.machine.isPaused, member.machine.skips.awaited]).toEqual([true, [id]]);
    expect(applied(member, skip(3), skip(4))).toEqual(['a', 'b', 'c']);
    expect([member.machine.isPaused, member.machine.appliedIndex]).toEqual([false, 4]);
  });

  it('keeps the other commands of a transaction, and reports what it has skipped', () => {
    const member = told(id);
    const skipped: unknown[] = [];
    member.machine.skips.onSkipped((command) => skipped.push(command));
    expect(applied(member, batchOf(1, transactionFrames(null, frames)), skip(2))).toEqual([
      'a',
      'b',
    ]);
    expect(skipped).toEqual([{ id, command: 'APPEND', argument: 'bad' }]);
  });

  it('counts a script that pauses as one command', () => {
    const script = ['EVAL', "for i = 1, 6000000 do end redis.call('SET', 'a', 1)", '0'];
    const log = [batchOf(1, [...framesOf(script), ...frames.slice(1)])];
    const crashing = told();
    crashing.fault = () => {
      throw new Error('a bug');
    };
    expect(() => {
      for (applied(crashing, ...log); crashing.machine.isPaused;) {
        log.push(entryOf(log.length + 1, encodeScriptEntry('continue', 0)));
        applied(crashing, ...log.slice(-1));
      }
    }).toThrow(id);
    expect(log.length).toBeGreaterThan(1);
    expect(applied(told(id), ...log, skip(log.length + 1))).toEqual(['a', 'b']);
  });

  it('does not match the entry with that index in another log', () => {
    expect(applied(told('1-2-0badc0de'), batchOf(1, frames), next)).toEqual(keys);
  });

  it('stops the node when no decision comes', () => {
    const member = told(id);
    applied(member, batchOf(1, frames));
    member.machine.skips.giveUp();
    expect(() => applied(member, next)).toThrow('Start the node without --skip-commands');
  });
});

describe('a member without the request', () => {
  it('skips the command if it knows of the decision', () => {
    const member = told();
    member.machine.skips.decided(id);
    expect(applied(member, batchOf(1, frames), next, skip(3))).toEqual(['a', 'b', 'c']);
  });

  it('stops at the decision if it has run the command', () => {
    expect(() => applied(told(), batchOf(1, frames), next, skip(3))).toThrow(
      `The cluster has skipped the command ${id}, but this node has run it`,
    );
  });

  it('passes the decision after a checkpoint that lacks the command', () => {
    const member = told();
    member.machine.skips.replaceWith([id]);
    expect(() => applied(member, skip(3))).not.toThrow();
  });
});

describe('the expiry of a field', () => {
  const expiryId = '2-1000000002-00c0ffee';
  const nowMs = 1_800_000_000_000;

  /** Its next entry lets a field of two hashes expire, and fails at the second. */
  function beforeExpiry(member: FaultyMember): FaultyMember {
    const hashes = ['a', 'bad'].flatMap((key) => [
      ['HSET', key, 'f', 'v', 'g', 'v'],
      ['HPEXPIRE', key, '10', 'FIELDS', '1', 'f'],
    ]);
    applied(member, batchOf(1, framesOf(...hashes)));
    member.keyspace.clock.appliedMs = nowMs + 10;
    member.keyspace.listenToKeyEvents({
      keyEvent(_kind, event, _db, key) {
        if (event === 'hexpired' && key === 'bad') throw new TypeError('a bug');
      },
    });
    return member;
  }

  it('has an id, and the error says what skipping it does', () => {
    expect(() => applied(beforeExpiry(told()), next)).toThrow(
      `--skip-commands ${expiryId}, which deletes the whole hash`,
    );
  });

  it('takes its hash with it when it is skipped, so that the next entry gets past it too', () => {
    const member = beforeExpiry(told(expiryId));
    const decision = entryOf(3, encodeSkipEntry(expiryId, 0));
    expect(applied(member, next, decision, batchOf(4, [], 3))).toEqual(['a', 'c']);
    expect(member.keyspace.databases[0]?.peek('a')).toMatchObject({ size: 1 });
  });

  it('has no id before the fourth revision, so the error names another way', () => {
    const member = beforeExpiry(told());
    member.machine.features.replaceWith(['secondRevision', 'thirdRevision']);
    expect(() => applied(member, next)).toThrow(/because log entry 2 failed.*restore a backup/);
  });
});
