import { describe, expect, it } from '@jest/globals';
import { parseServerAddress } from './server-address.ts';

describe('The address of a server', () => {
  it('is a host with a port, or a URL', () => {
    const plain = { host: 'db', port: 7379, isEncrypted: false, user: null, password: null };
    expect(parseServerAddress('db', 7379)).toEqual(plain);
    expect(parseServerAddress('db:1', 7379)).toEqual({ ...plain, port: 1 });
    expect(parseServerAddress('[::1]:1', 7379)).toEqual({ ...plain, host: '::1', port: 1 });
    expect(parseServerAddress('rediss://ann:p%40ss@db/', 7379)).toEqual({
      ...plain,
      isEncrypted: true,
      user: 'ann',
      password: 'p@ss',
    });
  });

  it.each(['', 'db:port', 'redis://', 'redis://db/5'])('is not %j', (text) => {
    expect(() => parseServerAddress(text, 7379)).toThrow('not an address');
  });
});
