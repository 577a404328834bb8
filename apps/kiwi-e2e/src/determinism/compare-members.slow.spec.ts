import { expect, it } from '@jest/globals';
import { compareMembers, membersOnDisk } from './compare-members.ts';

const { execPath } = process;

it('state machines agree after the same script calls, in state and in work', async () => {
  const difference = await compareMembers({
    seed: 1,
    calls: 2000,
    members: [
      { name: 'a member', node: [execPath], isRestored: false },
      { name: 'one that was restored', node: [execPath], isRestored: true },
      // V8 compiles differently, as another Node.js version would.
      { name: 'one without optimizations', node: [execPath, '--liftoff-only'], isRestored: false },
      ...membersOnDisk,
    ],
    log: () => undefined,
  });
  expect(difference).toBeNull();
});
