import { describe, expect, it } from '@jest/globals';
import { CommandTable, dataCommands } from '@kiwi/commands';
import { onlyReads } from './only-reads.ts';

const table = new CommandTable(dataCommands);

describe('a script needs no log entry', () => {
  it.each([
    `return redis.call('GET', KEYS[1])`,
    `return {redis.pcall ( "hgetall" , 'h'), redis.sha1hex('x'), redis.REDIS_VERSION}`,
    `-- redis.call('SET', 'a', 1)\nlocal text = [[redis.call('SET')]] return redis.call('ttl', text)`,
    `--[==[ redis.call('SET', 'a', 1) ]] ]==] return redis.call('RANDOMKEY')`,
    `#!lua flags=no-writes\nlocal call = redis.call return call('SET', 'a', 1)`,
    `return server.call('GET', KEYS[1])`,
    'return #KEYS',
  ])('if it can only read: %s', (source) => {
    expect(onlyReads(source, table)).toBe(true);
  });

  it.each([
    `return redis.call('SET', KEYS[1], 1)`,
    `return redis.call('GETDEL', KEYS[1])`,
    `return server.call('DEL', 'a')`,
    `return redis.call('nosuch')`,
    `return redis.call('GET' .. 'DEL', KEYS[1])`,
    `return redis.call(('GET'):gsub('GET', 'DEL'), KEYS[1])`,
    `return redis.call(KEYS[1])`,
    `return redis['call']('DEL', 'a')`,
    `local call = redis.call return call('DEL', 'a')`,
    `local r = redis return r.call('DEL', 'a')`,
    `return _G['re' .. 'dis'].call('DEL', 'a')`,
    `return loadstring('return re' .. 'dis.call("DEL", "a")')()`,
    `--comment\rreturn redis.call('DEL', 'a')`,
    `local t = {'\\'', redis.call('DEL', 'a'), '\\''}`,
    `--[=x redis\nreturn redis.call('DEL', 'a') --]=]`,
  ])('unless it may write: %s', (source) => {
    expect(onlyReads(source, table)).toBe(false);
  });
});
