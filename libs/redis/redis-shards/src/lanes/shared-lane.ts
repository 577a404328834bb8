import { Queue } from '@kiwi/redis-server';
import { byteString, ReplySplitter, textOf, typeOf } from '@kiwi/resp-protocol';
import type { RawReply } from '@kiwi/resp-protocol';
import type { ShardStream } from '@kiwi/sharding';
import type { Fence } from '@kiwi/state-machine';
import {
  encodeRequest,
  parseIntroduction,
  proxyRequest,
  turnedBackReply,
} from '../proxy/proxy-protocol.ts';

/** A lane of reads ends rather than bring one client more than this in a row. */
export const laneReplyBytesMax = 256 * 1024;

/** A client with calls in a lane. */
export interface LaneClient {
  /** The `proxyRequest.from` that names the client. */
  readonly origin: string;
  /** The size of its replies since it last had no call in a lane. */
  readonly receivedBytes: number;
  /** Whether `progressed` is due. Only the lane changes it. */
  isProgressDue: boolean;
  /** Its oldest call has this reply. */
  replied(reply: RawReply, proxy: Fence): void;
  /** Its replies are too large for the lane, which ends next. */
  overflowed(): void;
  /** Its calls get no reply. `proxy` may have run them. With null, nothing has. */
  lost(proxy: Fence | null): void;
  progressed(): void;
}

/**
 * A stream to one proxy on this machine, which carries either reads or writes of many clients. It
 * is never paused and never retries: when anything goes wrong, it ends, and each client continues
 * with a proxy of its own.
 */
export class SharedLane {
  /** Whether it takes calls. */
  isOpen = false;
  hasEnded = false;
  /** Whether it has carried a call since its owner last cleared this. */
  isUsed = true;
  private readonly stream: ShardStream;
  private readonly carriesReads: boolean;
  private readonly splitter = new ReplySplitter((reply) => this.received(reply));
  /** The client of each call without a reply. */
  private readonly clients = new Queue<LaneClient>();
  private readonly progressing: LaneClient[] = [];
  /** It is null until the proxy has introduced itself. */
  private proxy: Fence | null = null;
  private lastOrigin = '';
  /** What has arrived since the last chunk in which a reply ended. */
  private unfinishedBytes = 0;

  /** @param opening the requests that give the proxy the state that all the clients have */
  constructor(stream: ShardStream, opening: string, carriesReads: boolean) {
    this.stream = stream;
    this.carriesReads = carriesReads;
    stream.listen({
      data: (bytes) => this.read(bytes),
      closed: (isOrderly) => this.closed(isOrderly),
    });
    stream.write(opening + encodeRequest(proxyRequest.share));
  }

  send(client: LaneClient, request: string): void {
    this.name(client);
    this.stream.write(request);
    this.clients.push(client);
    this.isUsed = true;
  }

  /** Tells the proxy whose calls follow, or that a client has left. */
  name({ origin }: LaneClient): void {
    if (origin === this.lastOrigin) return;
    this.lastOrigin = origin;
    this.stream.write(origin);
  }

  /** Takes no more calls, and ends when the proxy has answered what it has begun. */
  retire(): void {
    this.isOpen = false;
    this.stream.requestEnd();
  }

  private read(bytes: Buffer): void {
    this.unfinishedBytes += bytes.length;
    this.splitter.feed(byteString(bytes, 0, bytes.length));
    const next = this.clients.at(0);
    if (next !== undefined) this.limit(next, this.unfinishedBytes);
    this.reportProgress();
  }

  private received(reply: RawReply): void {
    if (this.hasEnded) return;
    this.unfinishedBytes = 0;
    // Other notices concern only subscribers, waits and caches, which have no place in a lane.
    if (typeOf(reply) === '@' && textOf(reply) !== turnedBackReply) return;
    if (this.proxy === null) return this.introduced(textOf(reply));
    const client = this.clients.shift();
    this.noteProgress(client);
    client.replied(reply, this.proxy);
    this.limit(client, client.receivedBytes);
  }

  /** The first line names the proxy, unless the process refuses the lane. */
  private introduced(line: string): void {
    if (!line.startsWith('+')) return this.abort();
    this.proxy = parseIntroduction(line).proxy;
    this.isOpen = true;
  }

  /** Writes cannot be repeated, so only those with short replies get into a lane. */
  private limit(client: LaneClient, bytes: number): void {
    if (bytes <= laneReplyBytesMax || !this.carriesReads) return;
    client.overflowed();
    this.abort();
  }

  private abort(): void {
    this.stream.abort();
    this.closed(false);
  }

  private closed(isOrderly: boolean): void {
    this.isOpen = false;
    this.hasEnded = true;
    for (const client of new Set(this.clients.takeAll())) {
      this.noteProgress(client);
      client.lost(isOrderly ? null : this.proxy);
    }
    this.reportProgress();
  }

  private noteProgress(client: LaneClient): void {
    if (client.isProgressDue) return;
    client.isProgressDue = true;
    this.progressing.push(client);
  }

  private reportProgress(): void {
    for (const client of this.progressing.splice(0)) {
      client.isProgressDue = false;
      client.progressed();
    }
  }
}
