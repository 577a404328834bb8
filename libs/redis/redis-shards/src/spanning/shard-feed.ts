import { Duplex } from 'node:stream';
import { RdbParser } from '@kiwi/rdb';
import { SourceConnection } from '@kiwi/redis-client';
import type { Session } from '@kiwi/redis-server';
import { replayRequestLimits, RequestParser } from '@kiwi/resp-protocol';
import type { PinnedList, ShardStream } from '@kiwi/sharding';
import { encodeRequest, stateRequest } from '../proxy/proxy-protocol.ts';
import type { ShardNetwork } from '../shard-network.ts';

/** The end of an RDB file: a mark and a checksum. */
export const rdbEndBytes = 9;
/** A shard has at most this many voters to try. */
const attemptsMax = 9;

/** What one shard sends to a replica: an RDB file, and then its writes. */
export class ShardFeed {
  /** The beginning of the file, up to its keys. */
  head: Buffer = Buffer.alloc(0);
  /** The size of the file's keys. */
  keyBytes = 0;
  /** The auxiliary fields at its beginning. */
  readonly fields = new Map<string, string>();
  readonly #shard: number;
  readonly #connection: SourceConnection;

  private constructor(shard: number, connection: SourceConnection) {
    this.#shard = shard;
    this.#connection = connection;
  }

  /** Resolves when the file has begun. `signal` ends the feed at any time. */
  static async open(
    session: Session,
    network: ShardNetwork,
    shard: number,
    signal: AbortSignal,
  ): Promise<ShardFeed> {
    for (let attempt = 0; attempt < attemptsMax && !signal.aborted; attempt++) {
      const stream = network.open(shard, attempt)?.stream;
      if (stream === undefined) break;
      const connection = new SourceConnection(duplexOf(stream, signal));
      stream.write(stateRequest(session, false));
      // The notice that accepts the proxy has two lines.
      if ((await connection.line().catch(() => null)) === null) continue;
      await connection.line();
      const feed = new ShardFeed(shard, connection);
      if (session.downstream?.wantsOnlyData) await feed.#prepareExport(network.pinnedDatabases);
      await feed.#readHead(
        session.traffic.lastCommand === 'sync' ? ['SYNC'] : ['PSYNC', '?', '-1'],
      );
      return feed;
    }
    throw new Error(`no member of shard ${shard} answers`);
  }

  /** The keys of the file. Its end is dropped. */
  async *keys(): AsyncGenerator<Buffer> {
    for (let left = this.keyBytes + rdbEndBytes; left > 0;) {
      const chunk = await this.#connection.chunk();
      this.#connection.unread(chunk.subarray(left));
      yield chunk.subarray(0, Math.max(0, left - rdbEndBytes));
      left -= chunk.length;
    }
  }

  /**
   * The writes, in pieces that can alternate with those of other shards. A move or a change of the
   * pinned databases ends them with an error.
   */
  async *writes(pinned: PinnedList, isAlone: boolean): AsyncGenerator<Buffer> {
    const parser = new RequestParser(replayRequestLimits);
    let select = Buffer.from(encodeRequest('SELECT', '0'));
    let frames = [select];
    let isInTransaction = false;
    let isPinned = pinned.includes(0);
    for (;;) {
      parser.feed(await this.#connection.chunk());
      for (let args = parser.next(); args !== null; args = parser.next()) {
        const name = (args[0] as string).toUpperCase();
        // No other shard has keys of a pinned database, so its flush keeps its place in shard 0.
        const flushesPinned = isPinned && name === 'FLUSHDB';
        if (flushesPinned && this.#shard > 0) continue;
        // On the replica, these would also hit what other shards have written since.
        if (!flushesPinned && !isAlone && /^(?:FLUSHALL|FLUSHDB|SWAPDB)$/.test(name))
          throw new Error(`${name} needs a new copy`);
        // Every shard has all functions.
        if (name === 'FUNCTION' && this.#shard > 0) continue;
        const frame = Buffer.from(parser.frame.subarray(parser.frameStart, parser.frameEnd));
        frames.push(frame);
        if (name === 'SELECT') {
          select = frame;
          isPinned = pinned.includes(Number(args[1]));
        }
        if (name === 'MULTI' || name === 'EXEC') isInTransaction = name === 'MULTI';
      }
      if (isInTransaction || frames.length === 1) continue;
      yield Buffer.concat(frames);
      frames = [select];
    }
  }

  /**
   * An export sends DBSIZE first, so that the members have applied all acknowledged writes. In a
   * pinned database, that has reached only shard 0.
   */
  async #prepareExport(pinned: PinnedList): Promise<void> {
    const reply = pinned.length > 0 ? await this.#connection.ask('DBSIZE') : '';
    // A shard turns a read back only after its read index, so that notice of two lines will do.
    if (reply.startsWith('@')) await this.#connection.line();
    // Other programs may ask for the data as a user who may not read.
    if (/^-(?!NOPERM)/.test(reply))
      throw new Error(`shard ${this.#shard} answered: ${reply.slice(1)}`);
    await this.#connection.ask('REPLCONF', 'rdb-only', '1');
  }

  async #readHead(request: readonly string[]): Promise<void> {
    const connection = this.#connection;
    let line = await connection.ask(...request);
    if (line.startsWith('+')) line = await connection.line();
    if (!line.startsWith('$')) throw new Error(`shard ${this.#shard} answered: ${line.slice(1)}`);
    const parser = new RdbParser({ splitsValues: true });
    const chunks: Buffer[] = [];
    let headBytes = 0;
    for (let record = parser.next(); !parser.isDone; record = parser.next()) {
      if (record === null) {
        chunks.push(await connection.chunk());
        parser.feed(chunks.at(-1) as Buffer);
      } else if (record.kind === 'aux' || record.kind === 'function') {
        if (record.kind === 'aux') this.fields.set(record.name, record.value);
        headBytes = parser.offset;
      } else break;
    }
    const received = Buffer.concat(chunks);
    connection.unread(received.subarray(headBytes));
    this.head = received.subarray(0, headBytes);
    this.keyBytes = Number(line.slice(1)) - headBytes - rdbEndBytes;
  }
}

function duplexOf(stream: ShardStream, signal: AbortSignal): Duplex {
  const duplex = new Duplex({
    signal,
    read: () => stream.resume(),
    write: (bytes: Buffer, _, done) => {
      stream.write(bytes);
      done();
    },
  });
  stream.listen({
    data: (bytes) => duplex.push(bytes) || stream.pause(),
    closed: () => duplex.push(null),
  });
  // The reader gets the error.
  return duplex.on('error', () => undefined).on('close', () => stream.abort());
}
