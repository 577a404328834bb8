import { createSecureContext } from 'node:tls';
import { Metadata, status } from '@grpc/grpc-js';
import type { handleUnaryCall, MethodDefinition } from '@grpc/grpc-js';
import { discover } from '@kiwi/discovery';
import { messageOf, randomUuid } from '@kiwi/kernel';
import { loadServices, memberCredentials } from '@kiwi/raft-transport';
import type { GrpcServer } from '@kiwi/raft-transport';
import type { Settings } from '../options.ts';
import { replyFormFor, requestForm, seal, unseal } from './member-messages.ts';
import type { MemberReply, MemberRequest, Sealed } from './member-messages.ts';

const callTimeoutMs = 3000;
export const anotherSecret = 'it has another secret';

/** The requests about membership, which a node must be able to make before it has any peers. */
export class MemberCalls {
  readonly #method: MethodDefinition<object, object>;
  readonly #secret: string;
  readonly #world: Settings['world'];
  readonly #credentials: ReturnType<typeof memberCredentials>;

  constructor({ secret = '', tls, world }: Pick<Settings, 'secret' | 'tls' | 'world'>) {
    const context = tls && createSecureContext(tls);
    const [service] = loadServices(['kiwi/replica/v1/members.proto'], ['kiwi.replica.v1.Members']);
    this.#method = service?.['Ask'] as MethodDefinition<object, object>;
    this.#secret = secret;
    this.#world = world;
    this.#credentials = memberCredentials(context ? () => context : null);
  }

  serve(server: GrpcServer, answer: (request: MemberRequest) => Promise<MemberReply>): void {
    const ask: handleUnaryCall<Sealed, Sealed> = ({ request }, respond) => {
      const opened = unseal(requestForm, request, this.#secret);
      if (opened === null) return respond({ code: status.UNAUTHENTICATED });
      void answer(opened)
        .catch((error: unknown): MemberReply => ({ type: 'later', reason: messageOf(error) }))
        .then((reply) => respond(null, seal(replyFormFor(request), reply, this.#secret)));
    };
    server.addService({ Ask: this.#method }, { Ask: ask });
  }

  /** Asks everyone behind the seeds at once, and the leaders that they name. It never rejects. */
  async ask(seeds: readonly string[], request: MemberRequest): Promise<MemberReply> {
    const asked = new Set(await discover(seeds, this.#world));
    const reasons: string[] = [];
    let type: 'later' | 'refused' = 'later';
    const follow = async (address: string): Promise<MemberReply> => {
      asked.add(address);
      const reply = await this.#call(address, request);
      if (reply.type === 'done' || reply.type === 'removed') return reply;
      if (reply.type === 'later' && reply.leader && !asked.has(reply.leader)) {
        return follow(reply.leader);
      }
      if (reply.type === 'refused') type = 'refused';
      reasons.push(`${address}: ${reply.reason}`);
      throw new Error(reply.reason);
    };
    return Promise.any([...asked].map(follow)).catch(() => ({
      type,
      reason: reasons.sort().join('; ') || `no address was found for ${seeds.join(', ')}`,
    }));
  }

  async #call(address: string, request: MemberRequest): Promise<MemberReply> {
    // Only a newcomer gives up, because a member may meet a non-member at a former peer's address.
    const type = request.type === 'join' ? 'refused' : 'later';
    const otherSecret: MemberReply = { type, reason: anotherSecret };
    const { random, network } = this.#world;
    const sealed = seal(requestForm, { ...request, nonce: randomUuid(random) }, this.#secret);
    const channel = network.grpc.openChannel(address, this.#credentials());
    try {
      const reply = await channel.call(this.#method, sealed, new Metadata(), callTimeoutMs);
      return unseal(replyFormFor(sealed), reply as Sealed, this.#secret) ?? otherSecret;
    } catch (error) {
      if ((error as { code?: unknown }).code === status.UNAUTHENTICATED) return otherSecret;
      return { type: 'later', reason: messageOf(error) };
    } finally {
      channel.close();
    }
  }
}
