import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import {
  ClientSubject,
  OracleServer,
  describeMismatch,
  followedRedis,
  forNewestRedis,
  newestRedis,
  referenceOf,
  randomCommands,
  runScript,
  stateCommands,
} from '@kiwi/redis-oracle';
import { RespClient } from '@kiwi/resp-protocol/testing';
import { KiwiCluster } from '@kiwi/test-cluster';
import { inSoak, needs } from '@kiwi/test-needs';
import { handWrittenCases, randomCase } from './oracle-run.ts';
import { OracleTarget } from './oracle-target.ts';

// A sample of `nx run kiwi-e2e:oracle`. The specs of the commands already compare the replies in
// detail and in both protocols, without a server. This spec tests the path through connection, log
// and cluster.

const describeWithRedis = needs(describe, 'redis-server-7.2', 'redis-server-8.8');

describeWithRedis('Kiwi answers byte for byte as redis-server', () => {
  let alone: KiwiCluster;
  let cluster: KiwiCluster;
  const alonePort = async () => alone.node(0).port;
  const followerPort = async () => (await cluster.followers())[0]?.port ?? 0;
  const targets = [
    new OracleTarget('a standalone node', alonePort),
    new OracleTarget('a follower of three', followerPort),
  ];

  beforeAll(async () => {
    [alone, cluster] = await Promise.all([KiwiCluster.start(1), KiwiCluster.start(3)]);
  });
  afterAll(async () => {
    for (const target of targets) await target.stop();
    await Promise.all([alone.destroy(), cluster.destroy()]);
  });

  const scripts = [
    ...handWrittenCases().filter((script) => referenceOf(script) === followedRedis),
    ...Array.from({ length: inSoak(60, 12) }, (_, i) => randomCase(i + 1)),
  ].map((script, i) => ({
    ...script,
    protocol: i % 2 === 0 ? (2 as const) : (3 as const),
    // A follower's path includes nearly all of a standalone node's.
    runsAlone: i % inSoak(1, 5) === 0,
  }));

  it.each(scripts)('$name', async ({ protocol, runsAlone, ...script }) => {
    const other = protocol === 2 ? 3 : 2;
    const [onAlone, onFollower] = await Promise.all([
      runsAlone ? targets[0]?.run(script, protocol) : [],
      targets[1]?.run(script, other),
    ]);
    expect(onAlone?.map(describeMismatch)).toEqual([]);
    expect(onFollower?.map(describeMismatch)).toEqual([]);
  });

  it.each(['a standalone node', 'a follower of three'])(
    'command by command, each awaited: %s',
    async (name) => {
      const redis = await OracleServer.start({}, newestRedis);
      const port = name === 'a standalone node' ? await alonePort() : await followerPort();
      const client = await RespClient.connect({ port });
      try {
        const subject = new ClientSubject(client);
        await subject.useProtocol(3);
        const commands = [...forNewestRedis(randomCommands(1, 400)), ...stateCommands()];
        const mismatches = await runScript({ name, commands }, await redis.connect(3), subject);
        expect(mismatches.map(describeMismatch)).toEqual([]);
      } finally {
        await Promise.all([client.close(), redis.stop()]);
      }
    },
  );
});
