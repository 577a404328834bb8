import { dispatcher, peerMessage } from '@kiwi/coordinator';
import type { PeerChannel } from '@kiwi/coordinator';
import { messageOf } from '@kiwi/kernel';
import type { Clock } from '@kiwi/kernel';
import { KnownAbsence, Processes } from '@kiwi/rpc';
import type { Handlers, ProcessName } from '@kiwi/rpc';
import type { NodeView } from '../node-view.ts';

export type MemberLinks = Pick<PeerChannel, 'send' | 'onMessage'>;

interface Reply {
  readonly result?: unknown;
  readonly error?: string | undefined;
}

type Node = Pick<NodeView, 'nodeId' | 'isMember' | 'members'>;

const callTimeoutMs = 5_000;
const checkEveryMs = 250;
/** A member that has failed more recently, and is still connected, may only be busy. */
const downAfterMs = 2_000;

const nameOf = (id: string): ProcessName => ({ machine: Number(id), shard: 0, isNode: true });

/** The members of this node's Raft group. Calls to them travel as messages on its gRPC streams. */
export class MemberProcesses extends Processes {
  readonly self: ProcessName;
  readonly #links: MemberLinks;
  readonly #node: Node;
  readonly #clock: Clock;
  readonly #waiting = new Map<string, (reply: Reply) => void>();
  #lastId: number;

  constructor(links: MemberLinks, node: Node, clock: Clock, handlers?: Handlers) {
    super(handlers);
    this.#links = links;
    this.#node = node;
    this.#clock = clock;
    this.self = nameOf(node.nodeId);
    // A late reply to a call from before a restart must not match a new one.
    this.#lastId = Math.floor(clock.wallClock()) * 1_000;
    const called = peerMessage.call.to((from, { id, body: call }) => {
      void this.#answer(from, call).then((body) =>
        links.send(from, ...peerMessage.reply.of({ id, body })),
      );
    });
    const replied = peerMessage.reply.to((from, { id, body }) =>
      this.#waiting.get(`${from} ${id}`)?.(body as Reply),
    );
    links.onMessage(dispatcher(called, replied));
  }

  get all(): ProcessName[] {
    const { isMember, members } = this.#node;
    return isMember ? members.map(({ id }) => nameOf(id)) : [this.self];
  }

  protected async send(
    { machine }: ProcessName,
    name: string,
    request: unknown,
    timeoutMs = callTimeoutMs,
  ) {
    if (machine === this.self.machine) return this.handlers.answer(name, request);
    const id = ++this.#lastId;
    const message = peerMessage.call.of({ id, body: [name, request] });
    const { result, error } = await this.#exchange(String(machine), id, message, timeoutMs);
    if (error !== undefined) throw new Error(error);
    return result;
  }

  /** The message leaves at most once, because the call may have an effect. */
  #exchange(member: string, id: number, message: [number, Uint8Array], timeoutMs: number) {
    const key = `${member} ${id}`;
    let cancel = (): void => undefined;
    let isSent = false;
    return new Promise<Reply>((resolve, reject) => {
      this.#waiting.set(key, resolve);
      const check = (waitedMs: number) => {
        isSent ||= this.#links.send(member, ...message);
        const isDown = isSent
          ? waitedMs > 0 && this.#isDown(member, downAfterMs)
          : this.#isDown(member, 0);
        if (isDown) reject(new KnownAbsence('it is down'));
        else if (waitedMs >= timeoutMs) reject(new Error('it timed out'));
        else cancel = this.#clock.schedule(checkEveryMs, () => check(waitedMs + checkEveryMs));
      };
      check(0);
    }).finally(() => {
      cancel();
      this.#waiting.delete(key);
    });
  }

  /** Without a quorum, this node may be the one that is cut off. */
  #isDown(id: string, forMs: number): boolean {
    const { members } = this.#node;
    const member = members.find((one) => one.id === id);
    if (member?.reachable !== false) return false;
    const voters = members.filter(({ role }) => role === 'voter');
    const hasQuorum = 2 * voters.filter(({ reachable }) => reachable).length > voters.length;
    return hasQuorum && this.#clock.wallClock() - (member.reachableSinceMs ?? 0) >= forMs;
  }

  async #answer(from: string, call: unknown): Promise<Reply> {
    try {
      const [name, request] = call as [string, unknown];
      // The console also shows a new member that is still waiting for its first checkpoint.
      if (name !== 'observe' && !this.#node.members.some(({ id }) => id === from))
        throw new Error('it does not know this node as a member');
      return { result: await this.handlers.answer(name, request) };
    } catch (error) {
      return { error: messageOf(error) };
    }
  }
}
