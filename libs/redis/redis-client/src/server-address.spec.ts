import { describe, expect, it } from '@jest/globals';
import { parseServerAddress } from './server-address.ts';

const plain = { host: 'db', port: 7379, isEncrypted: false, user: null, password: null };

describe('The address of a server', () => {
  it.each([
    ['db', {}],
    ['db:1', { port: 1 }],
    ['[::1]:1', { host: '::1', port: 1 }],
    ['redis://db:7379/0', {}],
    ['redis://db/5', { path: '/5' }],
    ['http://db:80', { port: 80 }],
    ['HTTPS://db', { isEncrypted: true }],
    ['rediss://ann:p%40ss@db/', { isEncrypted: true, user: 'ann', password: 'p@ss' }],
  ])('may be %s', (text, differences) => {
    expect(parseServerAddress(text)).toEqual({ ...plain, ...differences });
  });

  it.each(['', 'db:port', 'redis://', 'ftp://db', 'redis://ann:100%@db'])('is not %j', (text) => {
    expect(() => parseServerAddress(text)).toThrow('is not an address');
  });

  it('is refused without showing its password', () => {
    expect(() => parseServerAddress('redis://ann:secret@db:port')).toThrow('"redis://…@db:port"');
  });
});
