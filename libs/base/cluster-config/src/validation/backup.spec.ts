import { expect, it } from '@jest/globals';
import { parseConfig } from '../index.ts';

it.each(['--backup-endpoint=http://ann:hidden@host', '--backup-target=s3://ann:hidden@bucket'])(
  '%s is refused without showing the password',
  (flag) => {
    const parse = () => parseConfig({ env: {}, argv: [flag] });
    expect(parse).toThrow('a URL with a name or password');
    expect(parse).not.toThrow('hidden');
  },
);

it.each(['/mnt/kiwi@1', 's3://bucket/kiwi@1'])('%s is a target like any other', (target) => {
  expect(parseConfig({ env: {}, argv: [`--backup-target=${target}`] }).backup.target).toBe(target);
});
