import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { followedRedis, newestRedis, Recording } from '@kiwi/redis-oracle';
import type { RedisProgram } from '@kiwi/redis-oracle';
import { MemoryNodes } from './memory-nodes.ts';
import { MemoryServer } from './memory-server.ts';
import { recordings } from './recorded-redis.ts';
import { transcript } from './transcript.ts';

/** Removes what may differ from the lines that a connection received. */
type Comparable = (lines: readonly string[]) => readonly string[];

interface Options {
  readonly comparable?: Comparable;
  /** Turns what Redis sends into what three nodes must send. */
  readonly ofCluster?: (lines: readonly string[], connection: number) => readonly unknown[];
  readonly redis?: RedisProgram;
}

/**
 * Specifies that all connections of these scripts (see `transcript`) receive what redis-server
 * would send them: by a recording, which an installed server confirms. A script with several
 * connections also runs on three nodes, with the connections spread over them.
 */
export function compareWithRedis(
  title: string,
  scripts: Readonly<Record<string, string>>,
  { comparable = withoutIds, ofCluster = (lines) => lines, redis = followedRedis }: Options = {},
): void {
  const received = async (port: number, script: string) =>
    (await transcript(port, script)).map(comparable);

  describe(`${title}, compared with a recording of redis-server`, () => {
    const recording = new Recording(recordings, title);
    let server: MemoryServer;
    let nodes: MemoryNodes | undefined;
    beforeAll(async () => void (server = await MemoryServer.start()));
    afterAll(() => Promise.all([recording.close(), server.stop(), nodes?.stop()]));

    it.each(Object.entries(scripts))('%s', async (name, script) => {
      const theirs = await recording.checkedAnswerTo(
        name,
        script,
        ({ port }) => received(port, script),
        redis,
      );
      expect(await received(server.port, script)).toEqual(theirs);
      if (theirs.length === 1) return;
      nodes ??= await MemoryNodes.start();
      const ports = nodes.servers.map(({ port }) => port);
      const onThreeNodes = (await transcript(ports, script, nodes.settle)).map(comparable);
      expect({ onThreeNodes }).toEqual({ onThreeNodes: theirs.map(ofCluster) });
    });
  });
}

/** Works like {@link compareWithRedis}, for what Redis 8.8 has added or corrected. */
export function compareWithRedis8(title: string, scripts: Readonly<Record<string, string>>): void {
  compareWithRedis(title, scripts, { redis: newestRedis });
}

/** Empties the list of modules in replies of HELLO, because the compared Redis has none. */
export function withoutModules(lines: readonly string[]): string[] {
  const modules = /^modules\n\*2\n(?:[^]*?\nargs\n\*0\n){2}/gm;
  return lines.join('\n').replaceAll(modules, 'modules\n*0\n').split('\n');
}

/** The replies of HELLO and of a first CLIENT ID differ. */
function withoutIds(lines: readonly string[]): readonly string[] {
  const plain = withoutModules(lines);
  const modules = plain.indexOf('modules');
  const rest = modules < 0 ? plain : plain.slice(modules + 2);
  return /^:\d+$/.test(rest[0] ?? '') ? rest.slice(1) : rest;
}
