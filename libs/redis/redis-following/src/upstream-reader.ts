import type { ConnectionOptions } from 'node:tls';
import { pause, repeat, sumOf } from '@kiwi/kernel';
import type { Clock, Logger } from '@kiwi/kernel';
import { logIn, LoginError, SourceConnection } from '@kiwi/redis-client';
import type { Dial, Endpoint } from '@kiwi/redis-client';
import type { ServerContext, ServerSettings, Shards } from '@kiwi/redis-server';
import { mergedStreamId } from '@kiwi/redis-shards';
import type { Coordinator } from '@kiwi/coordinator';
import type { Reply } from '@kiwi/resp-protocol';
import { resyncFrame, syncedFrame } from '@kiwi/state-machine';
import type { EncodedFrame, StoredFollowing, StreamPosition } from '@kiwi/state-machine';
import { CommandStream } from './command-stream.ts';
import { FollowedIndexes } from './followed-indexes.ts';
import { readSnapshot } from './full-resync.ts';
import { PermanentError, UnfinishedUpgrade } from './permanent-error.ts';
import { PieceQueue } from './piece-queue.ts';
import { isSingleServer } from './single-source.ts';
import { SourceCommands } from './source-commands.ts';
import { StepSpool } from './step-spool.ts';
import type { SpoolDisk } from './step-spool.ts';

const pieceBytes = 256 * 1024;
/** A Redis replica acknowledges this often, too. That also keeps the connection alive. */
const acknowledgeMs = 1_000;

/** `port`: where this node can be reached, for the INFO of the Redis. */
type UpstreamSettings = Pick<
  ServerSettings,
  'port' | 'masteruser' | 'masterauth' | 'tlsReplication' | 'skipUnsupported'
>;

export interface UpstreamReaderOptions {
  readonly clock: Clock;
  /** Opens a connection to the followed Redis. */
  readonly dial: Dial;
  readonly coordinator: Coordinator;
  /** It is null in a cluster with one shard. Otherwise each shard has a link of its own. */
  readonly shards: Shards | null;
  readonly logger: Logger;
  readonly parameters: Pick<ServerContext['parameters'], 'logUnlessChosen'>;
  /** It is null for a node whose files are all in memory. */
  readonly spoolDisk: SpoolDisk | null;
  /** Each new connection reads them again. */
  readonly settings: UpstreamSettings;
  /** It is null for a connection without TLS. */
  readonly tls: ConnectionOptions | null;
}

/**
 * One connection of the leader to the followed Redis. It takes what it receives into the log, until
 * the connection or the leadership ends.
 */
export class UpstreamReader {
  readonly #options: UpstreamReaderOptions;
  readonly #commands: SourceCommands;
  readonly #indexes: FollowedIndexes;
  readonly #id: string;
  readonly #signal: AbortSignal;
  /** Why a piece was not applied whole. Nothing is acknowledged after that. */
  #failure: Error | null = null;
  #isInFullSync = false;

  /** @param id the link in the replicated state */
  constructor(options: UpstreamReaderOptions, id: string, signal: AbortSignal) {
    this.#options = options;
    const { coordinator, settings } = options;
    this.#commands = new SourceCommands(coordinator.stateMachine, settings);
    this.#indexes = new FollowedIndexes({
      stateMachine: coordinator.stateMachine,
      logger: options.logger,
      stepWithout: (lacking) => this.#commands.stepWithout(lacking, 0),
    });
    this.#id = id;
    this.#signal = signal;
  }

  /** It never resolves, and rejects with the reason for the end. */
  async run(state: StoredFollowing): Promise<never> {
    const { logger, settings, tls, clock } = this.#options;
    const { host, port } = state;
    const endpoint = { host, port, tls };
    const connection = await SourceConnection.open(this.#options, endpoint, this.#signal);
    const stopAcknowledging = repeat(clock, acknowledgeMs, () => this.#acknowledge(connection));
    try {
      await logInAsReplica(connection, settings);
      if (state.data === 'none') await this.#matchDiscovery(connection);
      const known = state.data === 'complete' && state.loss === undefined ? state : null;
      const continuation = await startReplication(connection, settings, known);
      const { isFull, offset, replicationId } = continuation;
      logger.info('following', { host, port, isFull, offset });
      this.#isInFullSync = isFull;
      const database = isFull
        ? await this.#loadAll(connection, endpoint, replicationId)
        : state.database;
      return await this.#stream(connection, { ...continuation, database });
    } catch (error) {
      // The connection may have ended before the failure could close it.
      throw this.#failure ?? error;
    } finally {
      stopAcknowledging();
      connection.close();
    }
  }

  /** Libraries that detect a cluster would use other key names than with a single Redis. */
  async #matchDiscovery(connection: SourceConnection): Promise<void> {
    const { coordinator, parameters } = this.#options;
    if (coordinator.stateMachine.slots.index !== 0 || !(await isSingleServer(connection))) return;
    const refusal = await parameters.logUnlessChosen('kiwi-cluster-discovery', 'no');
    if (refusal !== null) throw new Error(`cluster discovery cannot be turned off: ${refusal}`);
  }

  /** A complete copy stays until all of the new one has arrived, because the Redis may die. */
  async #loadAll(
    connection: SourceConnection,
    endpoint: Endpoint,
    replicationId: string,
  ): Promise<number> {
    const { coordinator, shards, logger, clock, spoolDisk } = this.#options;
    if (shards !== null && replicationId === mergedStreamId(shards)) {
      throw new PermanentError('it belongs to this cluster');
    }
    const hasCopy = coordinator.stateMachine.followed.state?.data === 'complete';
    const pieces = this.#pieces(connection, 0);
    let loaded = 0;
    const submit = (steps: readonly EncodedFrame[]) => {
      const bytes = sumOf(steps, ({ frame }) => frame.length);
      return pieces.submit(steps, bytes, { offset: (loaded += steps.length), database: 0 });
    };
    const spool = new StepSpool(spoolDisk);
    try {
      if (!hasCopy) await this.#deleteData(replicationId);
      this.#indexes.clear();
      const onPiece = hasCopy ? (steps: readonly EncodedFrame[]) => spool.add(steps) : submit;
      const database = await readSnapshot(connection, onPiece, {
        commands: this.#commands,
        indexes: this.#indexes,
        logger,
        checksValues: hasCopy,
        askForIndexes: () => this.#askForIndexes(endpoint),
      });
      // From here on, the load needs nothing from the Redis.
      if (hasCopy) await this.#deleteData(replicationId);
      for (const steps of spool.pieces()) {
        await submit(steps);
        // The disk never makes this loop wait, and other work needs its turn.
        await pause(clock, 0, this.#signal);
        this.#signal.throwIfAborted();
      }
      await pieces.settled();
      return database;
    } finally {
      spool.close();
    }
  }

  async #deleteData(replicationId: string): Promise<void> {
    const { followed, stateMachine } = this.#options.coordinator;
    // A node that has ceased to lead could not load what it has received.
    this.#signal.throwIfAborted();
    await followed.change(resyncFrame.of({ link: this.#id, replicationId }));
    const { state } = stateMachine.followed;
    if (state?.link === this.#id && state.data !== 'partial') {
      throw new PermanentError('it belongs to this cluster');
    }
  }

  async #askForIndexes(endpoint: Endpoint): Promise<readonly EncodedFrame[]> {
    using connection = await SourceConnection.open(this.#options, endpoint, this.#signal);
    try {
      await logInAsReplica(connection, this.#options.settings);
      const asked = await this.#indexes.ask((...args) => connection.call(...args));
      if (asked.mayLackAliases) this.#options.logger.warn('aliases_unknown', {});
      return asked.steps;
    } catch (error) {
      // Each new full sync costs the Redis a fork.
      throw error instanceof UnfinishedUpgrade ? new PermanentError(error.message) : error;
    }
  }

  async #stream(
    connection: SourceConnection,
    { replicationId, offset, database }: Continuation & StreamPosition,
  ): Promise<never> {
    const { coordinator } = this.#options;
    const position = { replicationId, offset, database };
    await coordinator.followed.change(syncedFrame.of({ link: this.#id, ...position }));
    this.#isInFullSync = false;
    this.#acknowledge(connection);
    const stream = new CommandStream(this.#commands, this.#indexes, position);
    const pieces = this.#pieces(connection, offset);
    for (;;) {
      stream.feed(await connection.chunk());
      for (let next = stream.next(pieceBytes); next !== null; next = stream.next(pieceBytes)) {
        const { steps, bytes, isQuestion } = next;
        const answer = isQuestion ? () => this.#acknowledge(connection) : undefined;
        await pieces.submit(steps, bytes, next, answer);
      }
    }
  }

  #pieces(connection: SourceConnection, offset: number): PieceQueue {
    const { coordinator, clock } = this.#options;
    return new PieceQueue({
      coordinator,
      clock,
      link: this.#id,
      offset,
      signal: this.#signal,
      onLost: (reason) => {
        this.#failure = reason;
        connection.close(reason);
      },
    });
  }

  /** Tells the Redis up to where the cluster has its data. */
  #acknowledge(connection: SourceConnection): void {
    // A Redis that has sent its file drops a silent replica. An offset would count for WAIT.
    if (this.#isInFullSync) return connection.keepAlive();
    const { state } = this.#options.coordinator.stateMachine.followed;
    if (state?.link !== this.#id || !state.isLinked || this.#failure !== null) return;
    connection.send('REPLCONF', 'ACK', String(state.offset));
  }
}

/** The release of Valkey whose RDB files Kiwi reads. */
const valkeyVersion = '9.0.0';
const deepPathsParameter = 'json-auto-create-deep-paths';
const isYes = (reply: Reply) => reply.type === 'bulk' && reply.value === 'yes';

/** How a Redis continues. `isFull`: all its data follow first. */
export interface Continuation {
  readonly isFull: boolean;
  readonly replicationId: string;
  readonly offset: number;
}

/** Asks for what comes after a position (null: for everything). */
async function startReplication(
  connection: SourceConnection,
  settings: UpstreamSettings,
  position: StreamPosition | null,
): Promise<Continuation> {
  // A write to a wildcard path would not show what it has created there.
  const deepPaths = await connection.call('CONFIG', 'GET', deepPathsParameter);
  if (deepPaths.type === 'array' && deepPaths.items.some(isYes))
    throw new Error(`it creates JSON paths that Kiwi cannot see: set ${deepPathsParameter} no`);
  // Older releases do not know all of these, and can do without.
  await connection.ask('REPLCONF', 'listening-port', String(settings.port));
  await connection.ask('REPLCONF', 'capa', 'eof', 'capa', 'psync2', 'capa', 'all-shards');
  // Valkey sends deadlines of hash fields only to a replica that knows them.
  await connection.ask('REPLCONF', 'version', valkeyVersion);
  const wanted = position === null ? ['?', '-1'] : [position.replicationId, nextAfter(position)];
  return continuationOf(await connection.ask('PSYNC', ...wanted), position);
}

/** Its errors name the setting that the operator must change. */
async function logInAsReplica(
  connection: SourceConnection,
  { masteruser, masterauth }: UpstreamSettings,
): Promise<void> {
  const credentials = { user: masteruser || null, password: masterauth || null };
  try {
    await logIn((...args) => connection.ask(...args), credentials);
  } catch (error) {
    if (!(error instanceof LoginError)) throw error;
    const messages = {
      refused: `it refused masterauth: ${error.reply}`,
      required: 'it needs a password: set masterauth',
      unusable: error.reply,
    };
    throw new Error(messages[error.reason], { cause: error });
  }
}

/** Redis counts bytes from 1. */
const nextAfter = ({ offset }: StreamPosition): string => String(offset + 1);

function continuationOf(reply: string, position: StreamPosition | null): Continuation {
  const [word, replicationId = '', offset = ''] = reply.split(' ');
  if (word === '+FULLRESYNC' && replicationId !== '' && /^\d{1,16}$/.test(offset)) {
    return { isFull: true, replicationId, offset: Number(offset) };
  }
  if (word === '+CONTINUE' && position !== null) {
    const known = replicationId === '' ? position.replicationId : replicationId;
    return { isFull: false, replicationId: known, offset: position.offset };
  }
  throw new Error(`it refused PSYNC: ${reply.replace(/^[-+]/, '')}`);
}
