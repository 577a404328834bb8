import { dataCommands } from '@kiwi/commands';
import {
  arityScripts,
  describeMismatch,
  forNewestRedis,
  laterSequences,
  luaCases,
  newestRedis,
  OptionCoverage,
  oracleCases,
  randomGroupCommands,
  randomLargeCommands,
  randomLuaCalls,
  randomScriptedCommands,
} from '@kiwi/redis-oracle';
import type { Script } from '@kiwi/redis-oracle';
import { sessionCommands } from '@kiwi/redis-server';
import { KiwiCluster, testsClusterClient, testShards } from '@kiwi/test-cluster';
import { waitForSpreadLeaders } from '../harness/slot-leaders.ts';
import { connectionScript, sessionCases } from './session-cases.ts';
import { CrossSlotFilter } from './cross-slot-filter.ts';
import type { OracleOptions } from './oracle-options.ts';
import { OracleTarget } from './oracle-target.ts';

/** The run ends after this many cases with differences. */
const differencesMax = 20;
/** An odd number, so that Lua's cases meet both targets and both protocols. */
const luaEvery = 5;
/** A prime, so that the cases for the later servers do so too. */
const laterEvery = 7;
/** The same for the cases with large values. */
const largeEvery = 11;
/** Valkey's, which is above that of every command and option. */
const newestRelease = '9.1';

export interface OracleResult {
  /** Number of different commands called. Each subcommand counts separately. */
  readonly commands: number;
  readonly cases: number;
  /** Number of cases with a different reply or final state. */
  readonly differences: number;
}

interface Job {
  readonly script: Script;
  readonly protocol: 2 | 3;
}

/**
 * Runs cases on redis-server and on two targets at the same time: a standalone node, and a follower
 * in a cluster of three.
 */
export class OracleRun {
  readonly coverage = new OptionCoverage([...dataCommands, ...sessionCommands], newestRelease);
  /** Null with one shard. */
  readonly crossSlot = testShards > 1 ? new CrossSlotFilter(!testsClusterClient) : null;
  readonly #options: OracleOptions;
  readonly #log: (line: string) => void;
  readonly #clusters: KiwiCluster[] = [];
  #targets: readonly OracleTarget[] = [];
  #cases = 0;
  #differences = 0;

  /** @param log receives a line for each difference */
  constructor(options: OracleOptions, log: (line: string) => void) {
    this.#options = options;
    this.#log = log;
  }

  async start(): Promise<void> {
    const [alone, three] = await Promise.all([KiwiCluster.start(1), KiwiCluster.start(3)]);
    this.#clusters.push(alone, three);
    // A hand-over in the middle of a case would give its cluster client a MOVED.
    if (testsClusterClient) await waitForSpreadLeaders(three.nodes.map(({ port }) => port));
    // Each case uses the port of another shard.
    const shard = () => this.#cases % testShards;
    const follower = async () => ((await three.followers())[0]?.port ?? 0) + shard();
    const observer = (args: readonly string[], reply: string) => {
      if (!reply.startsWith('-')) this.coverage.record(args);
    };
    this.#targets = [
      new OracleTarget('standalone', async () => alone.node(0).port + shard(), observer),
      new OracleTarget('follower', follower, observer),
    ];
  }

  async stop(): Promise<void> {
    for (const target of this.#targets) await target.stop();
    await Promise.all(this.#clusters.map((cluster) => cluster.destroy()));
  }

  /** Kills all processes at once, without waiting. */
  killNow(): void {
    for (const cluster of this.#clusters) for (const node of cluster.nodes) void node.kill();
  }

  async run(): Promise<OracleResult> {
    await Promise.all(this.#targets.map((target, i) => this.#runAll(target, this.#jobs(i))));
    return {
      commands: this.coverage.commandCount,
      cases: this.#cases,
      differences: this.#differences,
    };
  }

  async #runAll(target: OracleTarget, jobs: Iterable<Job>): Promise<void> {
    for (const { script, protocol } of jobs) {
      if (this.#differences >= differencesMax) return;
      this.#cases++;
      const [first] = await target.run(this.crossSlot?.without(script) ?? script, protocol);
      if (first === undefined || this.crossSlot?.explains(first) === true) continue;
      this.#differences++;
      this.#log(`${target.name}, RESP${protocol}, ${script.name}: ${describeMismatch(first)}`);
    }
  }

  /**
   * Hand-written cases run with both protocols. Random ones are distributed over targets and
   * protocols.
   */
  *#jobs(target: number): Generator<Job> {
    const { cases, seed, single } = this.#options;
    if (single) {
      for (const script of [randomCase(seed), randomLuaCase(seed), ...randomLaterCases(seed)]) {
        for (const protocol of [2, 3] as const) yield { script, protocol };
      }
      return;
    }
    const byHand = handWrittenCases();
    for (const script of byHand) for (const protocol of [2, 3] as const) yield { script, protocol };
    const random = Math.max(0, cases - byHand.length * 4);
    for (let i = target; i < random; i += 2) {
      const script = i % luaEvery === 0 ? randomLuaCase(seed + i) : randomCase(seed + i);
      const later = i % laterEvery === 0 ? randomLaterCases(seed + i) : [];
      for (const one of [script, ...later]) yield { script: one, protocol: i % 4 < 2 ? 2 : 3 };
    }
  }
}

const randomCaseCommands = 25;

/** The hand-written scripts with unique names. */
export function handWrittenCases(): readonly Script[] {
  return [
    ...Object.entries(oracleCases).flatMap(([group, scripts]) =>
      scripts.map((script) => ({ ...script, name: `${group}: ${script.name}` })),
    ),
    ...arityScripts(dataCommands),
    connectionScript,
    ...luaCases,
    ...sessionCases,
  ];
}

/** A short sequence of random commands. The same seed gives the same commands. */
export function randomCase(seed: number): Script {
  const draw = seed % largeEvery === 0 ? randomLargeCommands : randomGroupCommands;
  const commands = forNewestRedis(draw(seed, randomCaseCommands));
  return { name: `seed ${seed}`, commands, server: newestRedis };
}

/** Like {@link randomCase}, with what came after Redis 7.2. */
function randomLaterCases(seed: number): Script[] {
  return laterSequences(seed, 2 * randomCaseCommands);
}

/** Like {@link randomCase}, with scripts and functions. */
function randomLuaCase(seed: number): Script {
  const commands = [randomLuaCalls, randomScriptedCommands].flatMap((make) =>
    make(seed, randomCaseCommands),
  );
  return { name: `Lua, seed ${seed}`, commands, server: newestRedis };
}
