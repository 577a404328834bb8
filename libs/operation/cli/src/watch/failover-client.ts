import { messageOf, pause, realClock, withTimeout } from '@kiwi/kernel';
import { hostAndPort, LoginError, RedisClient, ReplyError } from '@kiwi/redis-client';
import type { ServerAddress } from '@kiwi/redis-client';
import { plainReply } from '@kiwi/resp-protocol';
import type { PlainReply } from '@kiwi/resp-protocol';
import { CliError, UnreachableError } from '../cli-error.ts';

/** A node that hangs closes no connection. */
const answerMs = 10_000;
const retryMs = 100;
const retryMsMax = 1000;
/** Another node, or the same one a moment later, may serve the command. */
const passing =
  /^(?:CLUSTERDOWN|INDETERMINATE|LOADING|BUSY|UNBLOCKED|MISCONF|IOERR|TRYAGAIN|UNAVAILABLE)\b/;

type Member = Pick<ServerAddress, 'host' | 'port'>;
type SlotRange = [first: number, last: number, ...members: [host: string, port: number][]];

/** A client for commands that may be repeated. It sends each until some member answers. */
export class FailoverClient {
  readonly #first: ServerAddress;
  readonly #database: string;
  readonly #tell: (sentence: string) => void;
  #members: readonly Member[];
  #current: Member;
  #client: RedisClient | null = null;
  #hasConnected = false;
  #isClosed = false;

  /** @param tell receives what happens to the connection */
  constructor(first: ServerAddress, database: string, tell: (sentence: string) => void) {
    this.#first = first;
    this.#database = database;
    this.#tell = tell;
    this.#current = first;
    this.#members = [first];
  }

  /**
   * Only one call may be in progress.
   * @throws ReplyError for a refusal, and UnreachableError if the first node never answers
   */
  async call(...args: readonly string[]): Promise<PlainReply> {
    let isLost = false;
    for (let attempt = 0; ; attempt++) {
      try {
        this.#client ??= await this.#connect();
        const reply = await withTimeout(realClock, answerMs, this.#client.call(...args));
        if (isLost) this.#tell(`Continuing at ${hostAndPort(this.#current)}.`);
        return plainReply(reply);
      } catch (error) {
        const leader = redirectionIn(error);
        if (leader === null) this.#throwUnlessPassing(error);
        if (leader === null && !isLost) {
          this.#tell(`Lost ${hostAndPort(this.#current)}: ${messageOf(error)}`);
          isLost = true;
        }
        this.#client?.close();
        this.#client = null;
        this.#current = leader ?? this.#nextMember();
        await pause(realClock, Math.min(attempt * retryMs, retryMsMax));
      }
    }
  }

  /**
   * Asks where the members are, and returns whether the user may know. A feed needs a majority of
   * every shard, so the members of one shard are enough.
   */
  async learnMembers(): Promise<boolean> {
    try {
      const learnt = await this.#askForMembers();
      // The members may name addresses that this machine cannot reach.
      const all = [...learnt, this.#first].map((one) => [hostAndPort(one), one] as const);
      if (learnt.length > 0) this.#members = [...new Map(all).values()];
      return true;
    } catch (error) {
      // Without a connection, the refusal is that of SELECT.
      if (error instanceof ReplyError && this.#client !== null) return false;
      throw error;
    }
  }

  /** Makes the call in progress fail, and all later ones. */
  close(): void {
    this.#isClosed = true;
    this.#client?.close();
  }

  /** Another client, which knows the same members and begins at the same node. */
  sibling(): FailoverClient {
    const next = new FailoverClient(this.#first, this.#database, this.#tell);
    next.#current = this.#current;
    next.#members = this.#members;
    next.#hasConnected = this.#hasConnected;
    return next;
  }

  async #askForMembers(): Promise<Member[]> {
    try {
      const [[, , ...members] = []] = (await this.call('CLUSTER', 'SLOTS')) as SlotRange[];
      return members.map(([host, port]) => ({ host, port }));
    } catch (error) {
      if (!(error instanceof ReplyError && error.reply.includes('support disabled'))) throw error;
      // Without `server.cluster_discovery`, a node still names the others as Sentinels.
      const others = (await this.call('SENTINEL', 'SENTINELS', 'mymaster')) as string[][];
      const memberOf = ([, , , host = '', , port]: string[]) => ({ host, port: Number(port) });
      return [this.#current, ...others.map(memberOf)];
    }
  }

  async #connect(): Promise<RedisClient> {
    const { host, port } = this.#current;
    if (this.#isClosed) throw new Error('The client is closed.');
    const connecting = RedisClient.connect({ ...this.#first, host, port });
    const selecting = connecting.then(async (client) => {
      this.#hasConnected = true;
      if (this.#isClosed) client.close();
      if (this.#database !== '0') await client.call('SELECT', this.#database);
      return client;
    });
    return withTimeout(realClock, answerMs, selecting).catch((error: unknown) => {
      void connecting.then(
        (client) => client.close(),
        () => undefined,
      );
      throw error;
    });
  }

  #throwUnlessPassing(error: unknown): void {
    const { cause } = error as Error;
    if (this.#isClosed || (error instanceof ReplyError && !passing.test(error.reply))) throw error;
    if (cause instanceof LoginError && cause.reason !== 'unusable' && !passing.test(cause.reply))
      throw new CliError(messageOf(error));
    if (!this.#hasConnected) throw new UnreachableError(messageOf(error));
  }

  #nextMember(): Member {
    const at = this.#members.map(hostAndPort).indexOf(hostAndPort(this.#current));
    return this.#members[(at + 1) % this.#members.length] as Member;
  }
}

function redirectionIn(error: unknown): Member | null {
  const line = error instanceof ReplyError ? error.reply : '';
  const [, host, port] = /^MOVED \d+ \[?(.+?)\]?:(\d+)$/.exec(line) ?? [];
  return host === undefined ? null : { host, port: Number(port) };
}
