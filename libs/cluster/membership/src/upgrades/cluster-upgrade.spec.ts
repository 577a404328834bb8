import { expect, it } from '@jest/globals';
import type { Coordinator } from '@kiwi/coordinator';
import { ownRelease, previousRelease } from '@kiwi/rpc';
import type { Processes } from '@kiwi/rpc';
import { ClusterUpgrade } from './cluster-upgrade.ts';
import type { UpgradeHost } from './cluster-upgrade.ts';

type Answer = readonly [release: string, isFinalized: boolean | null];

/** The state of an upgrade whose nodes answer like this. */
async function stateOf(...given: Answer[]): Promise<unknown> {
  const answers = given.map(([release, isFinalized], i) => ({
    process: { machine: i + 1, shard: 0 },
    response: { release, isFinalized, isManual: true },
  }));
  const processes = {
    all: answers.map(({ process }) => process),
    serve: () => undefined,
    gather: () => Promise.resolve({ answers, missing: [] }),
  } as unknown as Processes;
  const host = { configuration: { cluster: {} }, shard: null } as UpgradeHost;
  const [route] = new ClusterUpgrade(host, {} as Coordinator, processes).routes;
  const response = await route?.handle({} as never);
  return JSON.parse(response?.body as string);
}

it('a node of the previous release speaks only of its own upgrade', async () => {
  expect(await stateOf([ownRelease, false], [previousRelease, true])).toMatchObject({
    is_finalized: false,
    can_roll_back: true,
    nodes: [{ release: ownRelease }, { release: previousRelease }],
  });
});

it('one node that has applied the switch rules out a rollback', async () => {
  expect(await stateOf([ownRelease, null], [ownRelease, true])).toMatchObject({
    is_finalized: true,
    can_roll_back: false,
  });
});
