import { expect, it } from '@jest/globals';
import { parseConfig } from '../parse-config.ts';

const parse = (...argv: string[]) => parseConfig({ env: {}, argv });
const pair = ['--tls-certificate=a.crt', '--tls-key=a.key'];

it.each([
  [['--tls-certificate=a.crt'], 'tls.key'],
  [['--tls-key=a.key'], 'tls.certificate'],
  [['--tls-members=true'], 'tls.certificate'],
  [['--tls-clients=required'], 'tls.certificate'],
  // Otherwise every certificate of a public authority would do.
  [[...pair, '--tls-client-certificates=allowed'], 'tls.ca'],
])('%j needs %s', (flags, path) => {
  expect(() => parse(...flags)).toThrow(`${path}:`);
});

it('a certificate with its key is enough for TLS', () => {
  expect(parse(...pair).tls).toMatchObject({ clients: 'allowed', members: false });
});
