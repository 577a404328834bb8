import { describe, expect, test } from '@jest/globals';
import { foreignPage } from './browser-guard.ts';

const names = new Set(['kiwi-1.example']);

describe('foreignPage', () => {
  test.each([
    { host: '127.0.0.1:7379' },
    { host: '[::1]:7379' },
    { host: 'localhost' },
    { host: 'Kiwi-1.Example:7379' },
    { host: 'kiwi-1.example.' },
    {},
    { host: 'localhost:7379', origin: 'http://localhost:7379' },
  ])('accepts %j', (headers) => {
    expect(foreignPage(headers, names)).toBeNull();
  });

  test.each([
    { host: 'evil.example' },
    { host: 'evil.example:7379', origin: 'http://evil.example:7379' },
    { host: '127.0.0.1.evil.example' },
    { host: 'localhost:7379', origin: 'http://evil.example' },
    { host: 'localhost:7379', origin: 'http://localhost:8080' },
    { host: 'localhost:7379', origin: 'null' },
  ])('finds %j', (headers) => {
    expect(foreignPage(headers, names)).toEqual(expect.any(String));
  });
});
