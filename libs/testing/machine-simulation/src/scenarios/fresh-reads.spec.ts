import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { replyOf } from '../clients/call.ts';
import { workspace } from '../mutants/mutant.ts';
import { castOf, clientAt, delay, expectReply } from './cast.ts';
import type { Cast } from './cast.ts';
import { runScenario } from './run-scenario.ts';
import type { Stage } from '../stage/stage.ts';

/** These change something, or are about their own connection. */
const noReads =
  /^(?:acl\|(?:setuser|deluser|load|save|genpass)|auth|bg.*|config\|(?:set|unset|re.*)|debug|discard|exec|failover|hello|himport\|.*|monitor|multi|once|p?sync|s?publish|[ps]?(?:un)?subscribe|quit|read(?:only|write)|replconf|replicaof|reset|save|select|shutdown|slaveof|(?:un)?watch|wait.*|asking|script\|(?:load|flush|kill|debug)|function\|kill|.*\|help|echo|ping|lolwut|raft\..*|ft\.config\|set|memory\|(?:purge|malloc-stats))$/;

const examples: Readonly<Record<string, string>> = {
  'config|get': 'maxmemory',
  'acl|dryrun': 'default PING',
  'ft.profile': 'index SEARCH QUERY *',
  xread: 'STREAMS 1 0',
  'ft.config|get': '*',
};

/** With this delay, a follower acknowledges a write well before the leader applies it. */
async function castApart(stage: Stage): Promise<Cast> {
  const cast = await castOf(stage);
  for (const follower of [cast.follower, cast.third]) {
    delay(stage, cast.leader, follower, 25);
    delay(stage, follower, cast.leader, 25);
  }
  return cast;
}

it('each read waits for a write that another member has acknowledged, or is node-local', async () => {
  const page = readFileSync(join(workspace, 'docs/reference/consistency.md'), 'utf8');
  const [section = ''] = /## Node-local state[^#]*(?:#[a-z][^#]*)*/.exec(page) ?? [];
  const listed = new Set(section.match(/\b[A-Z][A-Z_.]+(?: [A-Z][A-Z-]+)?\b/g));
  const stale = await runScenario({}, async (stage) => {
    const { leader, follower } = await castApart(stage);
    const writer = await clientAt(stage, follower);
    const reader = await clientAt(stage, leader);
    const { redis, keyspace } = leader.server?.components ?? assert.fail();
    const reads = redis.context.commands.all
      .flatMap((command) => [...(command.subcommands?.values() ?? [command])])
      .filter(({ write, info }) => !write && !noReads.test(info.name));
    expect(reads.length).toBeGreaterThan(200);
    const names: string[] = [];
    for (const { info } of reads) {
      const words = info.name.toUpperCase().split('|');
      if (listed.has(words[0] as string) || listed.has(words.join(' '))) continue;
      const filler = Array<string>(Math.abs(info.arity) - words.length).fill('1');
      await writer.demand(['SET', 'written', info.name]);
      const call = [...words, ...(examples[info.name]?.split(' ') ?? filler)];
      await (await reader.connect()).send(call, { expected: /./ });
      if (keyspace.databases[0]?.peek('written') !== info.name) names.push(words.join(' '));
    }
    return names;
  });
  expect(stale).toEqual([]);
});

it('a grant is in force at the leader as soon as a follower has acknowledged it', async () => {
  await runScenario({}, async (stage) => {
    const { leader, follower } = await castApart(stage);
    const admin = await clientAt(stage, follower);
    const user = await clientAt(stage, leader);
    await expectReply(admin, 'ACL SETUSER u on >p +ping', 'OK');
    await expectReply(user, 'AUTH u p', 'OK');
    await expectReply(admin, 'ACL SETUSER u +get ~*', 'OK');
    expect(replyOf(await user.send(['GET', 'k']))).toBeNull();
  });
});
