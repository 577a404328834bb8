import { describe, expect, it } from '@jest/globals';
import { inSoak, needs } from '@kiwi/test-needs';
import {
  replaceDisks,
  reshardAndBack,
  switchOverAndBack,
  upgradeWithRollback,
  verifyAndRestore,
} from './procedures.ts';
import { Site } from './site.ts';
import type { Setup } from './site.ts';

/** With shards, the hundreds of clients on the first port share lanes. */
const setups: [string, Setup][] = [
  ['default settings', { shards: 1 }],
  ['shards', { shards: 2 }],
  ['shards, I/O threads and TLS', { shards: 2, ioThreads: 2, hasTls: true }],
];

describe.each(inSoak(setups, setups.slice(0, 1)))('with %s', (_, setup) => {
  const procedures: [string, (site: Site) => Promise<void>][] = [
    ['a lost disk and a restored snapshot', replaceDisks],
    ['a verified restore', verifyAndRestore],
    ['a switchover', switchOverAndBack],
    ['an upgrade and its rollback', upgradeWithRollback],
  ];
  if (setup.shards > 1) procedures.push(['a resharding', reshardAndBack]);

  (setup.hasTls ? needs(it, 'openssl') : it).each(inSoak(procedures, procedures.slice(0, 1)))(
    'application patterns keep their outcomes through %s',
    async (_, procedure) => {
      const site = await Site.prepared(setup);
      try {
        await expect(procedure(site)).resolves.toBeUndefined();
      } finally {
        await site.cluster.destroy();
      }
    },
    900_000,
  );
});
