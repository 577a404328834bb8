import { describe, expect, it } from '@jest/globals';
import { CommandTable, dataCommands } from '@kiwi/commands';
import type { CommandInfo } from '@kiwi/commands';
import { formatUserFile, parseUserFile } from '../file/user-file.ts';
import { User } from '../user/user.ts';
import { AccessCheck } from './access-check.ts';
import { commandRuleCheck } from './command-rule-check.ts';

const commands = new CommandTable(dataCommands);
const rulesCheck = commandRuleCheck(commands, () => false);
const check = new AccessCheck(() => commands);

const userWith = (rules: string) => new User('u').changed(rules.split(' '), rulesCheck);

function callOf(line: string): [CommandInfo, string[]] {
  const args = line.split(' ');
  return [commands.find(args[0] ?? '') as CommandInfo, args];
}

describe('A user of some databases', () => {
  const user = userWith('~* +@all db=2,1');

  it.each([
    ['get k', 1, null],
    ['get k', 0, 'get'],
    ['flushdb', 2, null],
    ['flushdb', 3, 'flushdb'],
    ['flushall', 1, 'flushall'],
    ['move k 2', 1, null],
    ['move k 3', 1, '3'],
    ['move k 2', 0, 'move'],
    ['copy a b DB 3', 1, '3'],
    ['copy a b DB 2 REPLACE db 3', 1, '3'],
    ['swapdb 1 2', 0, null],
    ['swapdb 1 0', 1, '0'],
  ])('%s in database %d is denied for: %s', (line, db, object) => {
    const denial = check.denialOf(user, ...callOf(line), db);
    expect(denial && [denial.reason, denial.object]).toEqual(object && ['database', object]);
  });

  it('gets the databases of a selector only with the keys of that selector', () => {
    const two = userWith('~a +@all db=1 (~b +@all db=2)');
    const isAllowed = (line: string, db: number) => !check.denialOf(two, ...callOf(line), db);
    expect([isAllowed('get a', 1), isAllowed('get b', 2)]).toEqual([true, true]);
    expect([isAllowed('get a', 2), isAllowed('get b', 1)]).toEqual([false, false]);
  });

  it('is described with them', () => {
    expect(user.describe()).toContain(' db=1,2');
    expect(userWith('resetdbs').describe()).toContain(' resetdbs');
  });

  it.each(['db=', 'db=1,', 'db=x', 'db=-1', 'db=2147483648'])('cannot have %s', (rule) => {
    expect(() => userWith(rule)).toThrow();
  });
});

describe('The patterns of SORT', () => {
  const denialOf = (rules: string, line: string) =>
    check.optionDenialOf(userWith(rules), ...callOf(line))?.split(' ')[1] ?? null;

  it.each([
    ['sort a BY w*', 'BY'],
    ['sort_ro a get o*', 'GET'],
    ['sort a BY nosort GET #', 'GET'],
    ['sort a LIMIT 0 1 ALPHA BY w*', 'BY'],
    ['sort a BY nosort', null],
    ['sort a BY get STORE get DESC', null],
  ])('%s by a user of some keys is denied for: %s', (line, option) => {
    expect(denialOf('~a ~get +@all', line)).toBe(option);
  });

  it('need one selector that reads every key and may make the call', () => {
    expect(denialOf('%R~* +sort', 'sort a BY w*')).toBeNull();
    expect(denialOf('~a +sort (~* +get)', 'sort a BY w*')).toBe('BY');
    expect(denialOf('~a ~b +sort (%R~* +sort)', 'sort a BY w* STORE b')).toBe('BY');
  });
});

describe('A category', () => {
  it('is allowed only with all of its commands', () => {
    expect(check.allowsCategory(userWith('+@hash'), 'hash')).toBe(true);
    expect(check.allowsCategory(userWith('+@hash -hget'), 'hash')).toBe(false);
  });
});

describe('An ACL file', () => {
  it.each([
    ['users a on', 'users.acl:2 should start with user keyword'],
    ['user a\tb on', 'contains invalid characters'],
    ['user first on', "Duplicate user 'first' found on line 2"],
    ['user a (~k', 'users.acl:2: Unmatched parenthesis'],
    ['user a +nosuch', "users.acl:2: Error in applying operation '+nosuch'"],
    ['user a bogus worse', 'users.acl:2: Syntax error'],
    ['user a on >gr\xfcn', 'users.acl:2 is not in UTF-8'],
    ['user a on ~b\xfcro:*', 'users.acl:2 is not in UTF-8'],
    ['user a on >pw\t~*', 'users.acl:2 has a tab or a no-break space'],
    ['user a on ~k\xc2\xa0+get', 'users.acl:2 has a tab or a no-break space'],
    ['user a on >gru\xcc\x88n', 'users.acl:2 has a password with separate accents'],
    ['u\0s\0e\0r\0', 'users.acl is not in UTF-8, but probably in UTF-16'],
  ])('with the line "%s" has one fault that names the place', (line, fault) => {
    const { faults } = parseUserFile(`user first off\n${line}\n`, 'users.acl', rulesCheck);
    expect(faults).toEqual([expect.stringContaining(fault)]);
  });

  it.each([
    ['a byte-order mark', '\xef\xbb\xbfuser a on ~k\r\n'],
    ['a comment that is not in UTF-8', '# Gr\xf6\xdfe\nuser a on ~k'],
    ['carriage returns as line ends', '# ours\ruser a on ~k\r'],
  ])('may have %s', (_, text) => {
    const { users, faults } = parseUserFile(text, 'users.acl', rulesCheck);
    expect(faults).toEqual([]);
    expect(formatUserFile(users)).toBe('user a on sanitize-payload ~k resetchannels -@all\n');
  });

  it.each([false, true])('keeps the binary names that were saved (all channels: %s)', (isOpen) => {
    const saved = formatUserFile([userWith('on >x ~\xff* &\xfe +get (%R~\xfd +set)')]);
    const { users, faults } = parseUserFile(saved, 'users.acl', rulesCheck, isOpen);
    expect([faults, formatUserFile(users)]).toEqual([[], saved]);
  });
});
