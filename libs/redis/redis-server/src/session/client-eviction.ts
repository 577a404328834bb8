/**
 * Keeps the unread output of a process within its memory, at the cost of those who cause it.
 *
 * 1. Backpressure: the more output is unread, the less each client may add before its reads wait.
 * 2. Above the limit, it disconnects clients that have stopped reading, and those whose messages
 *    pile up, because nothing slows a publisher down.
 * 3. Replies that are being read may go beyond the limit, up to the working memory. There
 *    `ReplyCapacity` refuses long reads, so clients that are behind go shortly before that.
 * 4. Nothing holds back the replies of commands that are in the log already. So a long pipeline of
 *    them goes at a third of the working memory, and any backlog far beyond all of it.
 *
 * Each step begins with the client that has the most unread output. `maxmemory-clients` is a
 * further limit, which spares no reader.
 */
import { sumOf } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import type { MemoryGuard } from '@kiwi/memory';
import type { ProcessView } from '../environment/process-view.ts';
import type { ServerSettings } from '../settings.ts';
import { pendingReplyBytesMax } from './pending-limit.ts';
import { SharedMessages } from './shared-messages.ts';

const mebibyte = 1024 * 1024;
/** Every kind of connection reports that it has drained once it has held this much. */
const windowBytesMin = 256 * 1024;
const windowBytesMax = mebibyte;
/** With more clients that have a backlog, all get the small window. */
const backlogsMax = 8;
/** A busy client has less than this in flight without being behind. */
const backlogBytesMin = 16 * 1024;
/** A client with less in one turn gets the chance to read it. */
const burstBytesMin = 4 * mebibyte;
const longPipelineMin = 16;
/** About this much of a connection's output is in parts that are too short to leave the heap. */
const outputHeapBytesMax = 2 * mebibyte;
/** A slow link shows its progress only every few seconds, because the system buffers megabytes. */
const stalledSecondsMax = 5;
/** Redis raises a lower `maxmemory-clients` to this, so that an operator can still connect. */
const clientsBytesMin = 128 * 1024;
/** With so many clients and no unread output, this many routine measurements are left out. */
const crowd = 500;
const calmSkipsMax = 4;

interface EvictableClient {
  readonly address: string;
  readonly closed: boolean;
  readonly isEvictable: boolean;
  /** What it holds besides output. */
  readonly inputBytes: number;
  /** The reads that wait until it has read more, or null. */
  readonly postponed: object | null;
  readonly pendingInLog: number;
  readonly input: { readonly readAheadBytes: number; tick(): void };
  /** See `SessionOutput`. */
  readonly output: Readonly<
    Record<'bytes' | 'ownBytes' | 'backlogBytes' | 'waitingMessages' | 'stalledSeconds', number>
  > & { tick(): void };
  /** Disconnects it, and drops its output at once. */
  evict(): void;
}

interface EvictionHost {
  /** The clients of the process and its proxies. */
  readonly clients: () => readonly EvictableClient[];
  readonly memory: Pick<MemoryGuard, 'ledger' | 'limitOutput'>;
  readonly process: Pick<ProcessView, 'replyPoolBytes'>;
  readonly settings: Pick<ServerSettings, 'maxmemoryBytes' | 'maxmemoryClients'>;
  readonly statistics: { evictedClients: number };
  readonly logger: Logger;
}

export class ClientEviction {
  readonly messages = new SharedMessages();
  /**
   * The unread output after the last `enforce`. A message for many clients counts once. While it is
   * calm, no connection has reported growth since, so others need not visit them either.
   */
  readonly unread = { bytes: 0, heapBytes: 0, isCalm: false };
  /** The reads of a client wait while it has more unread output than this. */
  allowanceBytes = pendingReplyBytesMax;
  /** See `OutputQueue`. */
  windowBytes = windowBytesMax;
  /** Whether stalled clients may send more; see `ReadAhead`. */
  isWithinLimit = true;
  #host: EvictionHost;
  /** A measurement visits each connection, so the next waits until this much has been added. */
  #stepBytes = 0;
  #skipsLeft = 0;
  /** The output that was dropped lately. It stays resident until the next major collection. */
  #garbageBytes = 0;

  constructor(host: EvictionHost) {
    this.#host = host;
  }

  /** Continues with the successor of its server. */
  moveTo(host: EvictionHost): void {
    this.#host = host;
  }

  /** Call it once a second. */
  tick(): void {
    this.#garbageBytes = Math.floor(this.#garbageBytes / 4);
    for (const { output, input } of this.#host.clients()) {
      output.tick();
      input.tick();
    }
  }

  /** A client holds this much more. */
  grew(bytes: number): void {
    this.#skipsLeft = 0;
    if ((this.#stepBytes -= bytes) < 0) this.#host.memory.limitOutput();
  }

  /** The guard calls it ten times a second, and during a burst of output even within a command. */
  readonly enforce = (roomBytes: number, isRoutine = false): ClientEviction['unread'] => {
    this.unread.isCalm = isRoutine && this.#skipsLeft-- > 0;
    if (this.unread.isCalm) return this.unread;
    const { clients, settings, process } = this.#host;
    const usage = new Usage(clients(), this.messages);
    const configuredBytes = clientsBytesMaxOf(settings);
    const limitBytes = Math.max(roomBytes - process.replyPoolBytes(), roomBytes / 2);
    if (configuredBytes < Infinity) this.#keepConfigured(usage, configuredBytes);
    if (usage.bytes > limitBytes) this.#keepLimit(usage, limitBytes);
    this.#pace(usage, Math.min(limitBytes, configuredBytes));
    this.isWithinLimit = usage.bytes <= limitBytes;
    const isCalm = usage.bytes === 0 && configuredBytes === Infinity;
    this.#skipsLeft = isCalm && usage.clients.length >= crowd ? calmSkipsMax : 0;
    this.unread.bytes = usage.bytes;
    this.unread.heapBytes = usage.heapBytes;
    return this.unread;
  };

  /** Each client may take a share of what is free, so together they level off below the limit. */
  #pace({ bytes, backlogs }: Usage, limitBytes: number): void {
    const share = Math.floor((limitBytes / 2 - bytes) / 4);
    this.allowanceBytes = Math.max(windowBytesMin, Math.min(share, pendingReplyBytesMax));
    const isTight = backlogs > backlogsMax || share < windowBytesMax;
    this.windowBytes = isTight ? windowBytesMin : windowBytesMax;
    this.#stepBytes = Math.floor(Math.min(limitBytes / 16, pendingReplyBytesMax));
  }

  /** Exempt clients do not count, or one of them could have all others disconnected in vain. */
  #keepConfigured(usage: Usage, bytesMax: number): void {
    const clients = usage.clients.filter(({ isEvictable }) => isEvictable);
    const sizeOf = (client: EvictableClient) => client.inputBytes + unreadBytesOf(client);
    const ownSizeOf = (client: EvictableClient) => client.inputBytes + ownBytesOf(client);
    let bytes = sumOf(clients, sizeOf);
    let ownBytes = sumOf(clients, ownSizeOf);
    // The first sum repeats shared messages, and the second includes those of exempt clients.
    const fits = () => Math.min(bytes, ownBytes + this.messages.bytes) <= bytesMax;
    if (fits()) return;
    for (const client of clients.sort((a, b) => sizeOf(b) - sizeOf(a))) {
      if (fits()) return;
      bytes -= sizeOf(client);
      ownBytes -= ownSizeOf(client);
      this.#evict(client, usage, 'maxmemory-clients');
    }
  }

  #keepLimit(usage: Usage, limitBytes: number): void {
    const { totalBytes, heapBytes } = this.#host.memory.ledger.workingCapacity;
    const behind = usage.clients
      .filter(isBehind)
      .sort((a, b) => unreadBytesOf(b) - unreadBytesOf(a));
    const evictWhile = (isOver: () => boolean, isCause: (client: EvictableClient) => boolean) => {
      for (const client of behind) {
        if (client.closed || !client.isEvictable || !isCause(client)) continue;
        if (!isOver()) return;
        this.#evict(client, usage, 'unread output');
      }
    };
    evictWhile(
      () => usage.bytes > limitBytes,
      ({ output }) => output.stalledSeconds >= stalledSecondsMax,
    );
    // A subscriber does not pay for the large reply of another client.
    const hasMessages = ({ output }: EvictableClient) => output.waitingMessages > 1;
    const readers = usage.clients.filter((client) => !client.closed && !hasMessages(client));
    const replyBytes = sumOf(readers, ownBytesOf);
    evictWhile(() => usage.bytes - replyBytes > limitBytes, hasMessages);
    // One reply or message always fits, however large it is.
    const largest = behind.find(({ closed }) => !closed);
    const exceeds = (share: number, heapShare: number) => {
      const sparedBytes = largest?.closed === false ? largest.output.bytes : 0;
      const isHeapFull = usage.heapBytes - sparedBytes > heapBytes * heapShare;
      return isHeapFull || usage.bytes - sparedBytes > totalBytes * share;
    };
    evictWhile(
      () => exceeds(3 / 4, 1 / 3),
      (one) => one.output.stalledSeconds > 0 || one.postponed !== null || hasMessages(one),
    );
    evictWhile(
      () => exceeds(1 / 3 - this.#garbageBytes / totalBytes, 1),
      (one) =>
        one !== largest && one.pendingInLog >= longPipelineMin && one.output.bytes > burstBytesMin,
    );
    evictWhile(
      () => exceeds(5 / 4, 1),
      (client) => client !== largest,
    );
  }

  #evict(client: EvictableClient, usage: Usage, limit: string): void {
    const { statistics, logger } = this.#host;
    const bytes = client.inputBytes + unreadBytesOf(client);
    statistics.evictedClients++;
    logger.warn('client_evicted', { client: client.address, bytes, limit });
    this.#garbageBytes += client.output.ownBytes;
    usage.count(client, -1);
    client.evict();
  }
}

/** The unread output of the open connections. */
class Usage {
  readonly clients: readonly EvictableClient[];
  /** The number of clients that are behind. */
  backlogs = 0;
  readonly #messages: SharedMessages;
  #ownBytes = 0;
  #ownHeapBytes = 0;

  constructor(clients: readonly EvictableClient[], messages: SharedMessages) {
    this.clients = clients.filter(({ closed }) => !closed);
    this.#messages = messages;
    for (const client of this.clients) this.count(client, 1);
  }

  get bytes(): number {
    return this.#ownBytes + this.#messages.bytes;
  }

  get heapBytes(): number {
    return this.#ownHeapBytes + this.#messages.bytes;
  }

  count(client: EvictableClient, sign: 1 | -1): void {
    const ownBytes = ownBytesOf(client);
    if (ownBytes === 0) return;
    this.#ownBytes += sign * ownBytes;
    this.#ownHeapBytes += sign * Math.min(ownBytes, outputHeapBytesMax);
    if (client.output.backlogBytes > backlogBytesMin) this.backlogs += sign;
  }
}

function isBehind({ output, input }: EvictableClient): boolean {
  return (
    output.backlogBytes + input.readAheadBytes > backlogBytesMin || output.bytes > burstBytesMin
  );
}

function ownBytesOf({ output, input }: EvictableClient): number {
  return output.ownBytes + input.readAheadBytes;
}

function unreadBytesOf({ output, input }: EvictableClient): number {
  return output.bytes + input.readAheadBytes;
}

function clientsBytesMaxOf({ maxmemoryBytes, maxmemoryClients }: EvictionHost['settings']): number {
  const { amount, isPercent } = maxmemoryClients;
  const bytes = isPercent ? (maxmemoryBytes * amount) / 100 : amount;
  return bytes === 0 ? Infinity : Math.max(bytes, clientsBytesMin);
}
