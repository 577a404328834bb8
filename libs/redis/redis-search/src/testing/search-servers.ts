import { realClock } from '@kiwi/kernel';
import type { Extension } from '@kiwi/redis-server';
import { MemoryServer } from '@kiwi/redis-server/testing';
import type { MemoryServerOptions } from '@kiwi/redis-server/testing';
import { ErrorReply, plainReply } from '@kiwi/resp-protocol/testing';
import type { Reply, RespClient } from '@kiwi/resp-protocol/testing';
import { searchExtension } from '../node-search.ts';

/** A command as one line, or as its arguments if one has a space. */
export type Line = string | readonly string[];

const argumentsOf = (line: Line) => (typeof line === 'string' ? line.split(' ') : line);

/** An error is its line behind a minus sign. */
function simplified(reply: Reply): unknown {
  const withErrors = (plain: unknown): unknown => {
    if (plain instanceof ErrorReply) return `-${plain.line}`;
    return Array.isArray(plain) ? plain.map(withErrors) : plain;
  };
  return withErrors(plainReply(reply));
}

export class SearchClient {
  readonly connection: RespClient;

  constructor(connection: RespClient) {
    this.connection = connection;
  }

  readonly ask = async (line: Line): Promise<unknown> =>
    simplified(await this.connection.command(...argumentsOf(line)));

  /** Sends a pipeline. */
  readonly all = async (lines: readonly Line[]): Promise<unknown[]> =>
    (await this.connection.pipeline(lines.map(argumentsOf))).map(simplified);

  readonly info = async (line: string): Promise<Record<string, unknown>> => {
    const pairs = await this.ask(`FT.INFO ${line}`);
    if (!Array.isArray(pairs)) throw new Error(String(pairs));
    const names = pairs.filter((_, i) => i % 2 === 0) as string[];
    return Object.fromEntries(names.map((name, i) => [name, pairs[2 * i + 1] as unknown]));
  };

  /** The rows of a cursor's first page and of all further ones. It throws the error of a page. */
  readonly readToEnd = async (first: unknown): Promise<unknown[]> => {
    const rows: unknown[] = [];
    for (let page = first; ;) {
      if (typeof page === 'string') throw new Error(page);
      const [[, ...more], id] = page as [unknown[], number];
      rows.push(...more);
      if (id === 0) return rows;
      page = await this.ask(`FT.CURSOR READ i ${id}`);
    }
  };

  /** Writes the hashes `d:0`, `d:1` and so on. */
  readonly fill = (count: number, fields = (i: number) => `t x n ${i}`) =>
    this.all(Array.from({ length: count }, (_, i) => `HSET d:${i} ${fields(i)}`));
}

/** Servers with search, whose wall clock stands still and whose other clock can jump or stop. */
export class SearchServers {
  readonly #running: MemoryServer[] = [];

  readonly start = async (options: MemoryServerOptions & { stepsPerSlice?: number } = {}) => {
    const { stepsPerSlice } = options;
    const time = { wallMs: 1_800_000_000_000, skippedMs: 0, stoppedAtMs: Infinity };
    const clock = {
      ...realClock,
      now: () => Math.min(realClock.now(), time.stoppedAtMs) + time.skippedMs,
      wallClock: () => time.wallMs,
    };
    const server = await MemoryServer.start({
      ...options,
      environment: { clock },
      extension: searchExtension({
        pace: stepsPerSlice === undefined ? undefined : { stepsPerSlice },
      }),
    });
    this.#running.push(server);
    const connect = async () => new SearchClient(await server.connect());
    const { context } = server.redis;
    const search = context.extension as Extension;
    return { ...(await connect()), connect, context, search, time, port: server.port };
  };

  readonly stopAll = async (): Promise<void> => {
    await Promise.all(this.#running.splice(0).map((server) => server.stop()));
  };
}

/** An index of the hashes that `fill` writes. */
export const createIndex = 'FT.CREATE i PREFIX 1 d: SCHEMA t TAG n NUMERIC';
export const listAll = 'FT.SEARCH i * NOCONTENT';
export const countAll = 'FT.SEARCH i * LIMIT 0 0';
