import { expect, it } from '@jest/globals';
import { previousRelease } from '@kiwi/rpc';
import { UpgradeSteps } from './upgrade-steps.ts';

const steps = new UpgradeSteps(`
## 9.0.0

### Upgrade steps

- Remove \`cluster.old_way\`. Not port.

### Other changes

- \`server.mode\` is faster.

## ${previousRelease}.0

### Upgrade steps

- Remove \`server.binding\`.
`);

it.each(['setting cluster.old_way', 'flag --cluster-old-way', 'flag --old-way'])(
  'an upgrade step lets "%s" go',
  (line) => {
    expect(steps.cover(line)).toBe(true);
  },
);

it.each([
  'setting cluster.members',
  'setting server.port',
  'setting server.mode',
  'setting server.binding',
])('"%s" must stay, because no step of this release names it', (line) => {
  expect(steps.cover(line)).toBe(false);
});
