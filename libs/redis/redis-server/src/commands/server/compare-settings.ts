import { createHmac } from 'node:crypto';
import { message, repeated, rpc, text } from '@kiwi/rpc';
import { storedParameters } from '../../parameters/redis-parameters.ts';
import type { Services } from '../../session/server-context.ts';

/**
 * The receiver tells which of its configured values are overridden, and an HMAC of each setting
 * that all nodes should share. The request is the key, so that no password travels.
 */
const describeSettings = rpc(
  'describeSettings',
  text,
  message({
    digests: repeated(message({ parameter: text, digest: text })),
    overrides: repeated(message({ parameter: text, value: text, configured: text })),
  }),
);

const alsoCompared =
  /^(?:master(?:auth|user)|client-(?:output|query)-buffer-limit|proto-max-bulk-len)$/;
const compared = storedParameters.filter(
  ({ name, field, isClusterWide }, i, all) =>
    (isClusterWide || alsoCompared.test(name)) && all.findIndex((one) => one.field === field) === i,
);

type Context = Services<'sessions' | 'settings' | 'parameters' | 'random'>;

export function serveSettings({ sessions, settings, parameters }: Context): void {
  sessions.processes.serve(describeSettings, (key) => ({
    digests: compared.map(({ name: parameter, show }) => ({
      parameter,
      digest: createHmac('sha256', key).update(show(settings), 'latin1').digest('base64'),
    })),
    overrides: parameters.overrides,
  }));
}

/** The answer of `GET /cluster/settings`. Nodes that do not answer are left out. */
export async function compareSettings({ sessions: { processes }, random }: Context) {
  const nodes = processes.all.filter(({ shard }) => shard === 0);
  const key = random.bytes(16).toString('base64');
  const { answers } = await processes.gather(describeSettings, key, nodes, 2_000);
  const differing = compared.flatMap(({ name: parameter }) => {
    const groups = new Map<string, number[]>();
    for (const { process, response } of answers) {
      const { digest } = response.digests.find((one) => one.parameter === parameter) ?? {};
      if (digest !== undefined) groups.getOrInsert(digest, []).push(process.machine);
    }
    return groups.size > 1 ? [{ parameter, groups: [...groups.values()] }] : [];
  });
  const overridden = answers.flatMap(({ process, response }) =>
    response.overrides.map((override) => ({ node_id: process.machine, ...override })),
  );
  return { differing, overridden };
}
