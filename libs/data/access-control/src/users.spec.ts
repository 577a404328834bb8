import { describe, expect, it } from '@jest/globals';
import { CommandTable, dataCommands } from '@kiwi/commands';
import * as fc from 'fast-check';
import {
  commandRuleCheck,
  hashPassword,
  parseUserFile,
  rulesForTheLog,
  User,
  Users,
} from './index.ts';

const check = commandRuleCheck(new CommandTable(dataCommands), () => false);

const selectorRule = fc.constantFrom(
  ...['~a', '~*', '%R~a', '%W~a', '%RW~*', '~"x', 'allkeys', 'resetkeys', '&a', '&*', '&b*'],
  ...['resetchannels', '+get', '-get', '+@read', '-@write', '+@all', '-@all', '+select|0', '%R'],
);
const rule = fc.oneof(
  { weight: 3, arbitrary: selectorRule },
  fc.constantFrom('on', 'off', 'nopass', '>a', '>b', '<a', 'resetpass', 'skip-sanitize-payload'),
  fc.array(selectorRule, { maxLength: 4 }).map((rules) => `(${rules.join(' ')})`),
);

/** A user after those of the rules that it takes. */
function userWith(rules: readonly string[]): User {
  return rules.reduce((user, one) => {
    try {
      return user.changed([one], check);
    } catch {
      return user;
    }
  }, new User('a'));
}

describe('a user', () => {
  it('is the same after it was stored', async () => {
    await fc.assert(
      fc.property(fc.array(rule, { maxLength: 20 }), (rules) => {
        const user = userWith(rules);
        const stored: unknown = JSON.parse(JSON.stringify(user.store()));
        expect(User.restore(stored as ReturnType<User['store']>)).toEqual(user);
      }),
    );
  });

  it('gets the same from the log as from the client', async () => {
    await fc.assert(
      fc.property(fc.array(rule, { maxLength: 5 }), fc.array(rule, { maxLength: 5 }), (a, b) => {
        const user = userWith(a);
        const logged = rulesForTheLog('a', b, check);
        const outcome = (rules: readonly string[]): unknown => {
          try {
            return user.changed(rules, null);
          } catch (error) {
            return error;
          }
        };
        if (logged === null) expect(() => user.changed(b, check)).toThrow();
        else expect(outcome(logged)).toEqual(outcome(b));
      }),
    );
  });

  it('reaches the log without passwords', () => {
    expect(rulesForTheLog('a', ['on', '>secret', '<old'], check)).toEqual([
      'on',
      `#${hashPassword('secret')}`,
      `!${hashPassword('old')}`,
    ]);
  });
});

describe('limits', () => {
  it('a user has 1 MiB of rules at most', () => {
    const users = new Users();
    expect(() => users.changed('a', [`~${'x'.repeat(2 ** 20)}`], check)).toThrow(
      expect.objectContaining({ message: expect.stringMatching(/1 MiB at most$/) }),
    );
  });

  it('a cluster has 10,000 users at most', () => {
    const users = new Users();
    for (let i = 1; i < 10_000; i++) users.set(new User(`user ${i}`));
    expect(() => users.changed('more', [], check)).toThrow(
      expect.objectContaining({ message: 'ERR a cluster may have 10000 users at most' }),
    );
    const lines = Array.from({ length: 10_001 }, (_, i) => `user u${i}`);
    expect(parseUserFile(lines.join('\n'), 'file', check).faults).toEqual([
      'file: a cluster may have 10000 users at most. ',
    ]);
  });
});
