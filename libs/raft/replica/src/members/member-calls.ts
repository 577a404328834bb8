import { randomUUID } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import { Metadata, status } from '@grpc/grpc-js';
import type { handleUnaryCall, MethodDefinition } from '@grpc/grpc-js';
import { discover } from '@kiwi/discovery';
import { messageOf, proofOf, provenSecret, realClock } from '@kiwi/kernel';
import { systemNames } from '@kiwi/kernel/names';
import { memberCredentials, systemGrpc } from '@kiwi/raft-transport';
import type { GrpcServer } from '@kiwi/raft-transport';
import type { Settings } from '../options.ts';

/** Each may be repeated. `return` asks whether a node is still a member, and tells its address. */
export type MemberRequest = { readonly nodeId: string } & (
  | { readonly type: 'join'; readonly address: string }
  | { readonly type: 'return'; readonly address: string; readonly clusterId: string }
  | { readonly type: 'remove'; readonly clusterId: string }
);

export type MemberReply =
  | { readonly type: 'done'; readonly clusterId: string }
  | { readonly type: 'removed' | 'refused'; readonly reason: string }
  | { readonly type: 'later'; readonly reason: string; readonly leader?: string | undefined };

const callTimeoutMs = 3000;
const proofBytes = 32;
const asBytes = (bytes: object) => bytes as Buffer;

/** A message is JSON after its proof. The proof of a reply also covers the request. */
const method: MethodDefinition<object, object> = {
  ...{ path: '/kiwi.replica.v1.Members/Ask', requestStream: false, responseStream: false },
  ...{ requestSerialize: asBytes, requestDeserialize: asBytes },
  ...{ responseSerialize: asBytes, responseDeserialize: asBytes },
};

/** The requests about membership, which a node must be able to make before it has any peers. */
export class MemberCalls {
  readonly #secret: string;
  readonly #credentials: ReturnType<typeof memberCredentials>;

  constructor({ secret = '', tls }: Pick<Settings, 'secret' | 'tls'>) {
    const context = tls && createSecureContext(tls);
    this.#secret = secret;
    this.#credentials = memberCredentials(context ? () => context : null);
  }

  serve(server: GrpcServer, answer: (request: MemberRequest) => Promise<MemberReply>): void {
    const ask: handleUnaryCall<Buffer, Buffer> = ({ request }, respond) => {
      const opened = this.#unseal(request, null) as MemberRequest | null;
      if (opened === null) return respond({ code: status.UNAUTHENTICATED });
      void answer(opened)
        .catch((error: unknown) => ({ type: 'later', reason: messageOf(error) }))
        .then((reply) => respond(null, this.#seal(reply, request)));
    };
    server.addService({ ask: method }, { ask });
  }

  /** Asks everyone behind the seeds at once, and the leaders that they name. It never rejects. */
  async ask(seeds: readonly string[], request: MemberRequest): Promise<MemberReply> {
    const world = { network: { names: systemNames }, clock: realClock };
    const asked = new Set(await discover(seeds, world));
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
    // Only a newcomer gives up, because a member may meet a stranger at a former peer's address.
    const type = request.type === 'join' ? 'refused' : 'later';
    const otherSecret: MemberReply = { type, reason: 'it has another secret' };
    const sealed = this.#seal({ ...request, nonce: randomUUID() }, null);
    const channel = systemGrpc.openChannel(address, this.#credentials());
    try {
      const reply = await channel.call(method, sealed, new Metadata(), callTimeoutMs);
      return (this.#unseal(reply as Buffer, sealed) as MemberReply | null) ?? otherSecret;
    } catch (error) {
      if ((error as { code?: unknown }).code === status.UNAUTHENTICATED) return otherSecret;
      return { type: 'later', reason: messageOf(error) };
    } finally {
      channel.close();
    }
  }

  #seal(message: object, request: Buffer | null): Buffer {
    const text = JSON.stringify(message);
    return Buffer.concat([proofOf(this.#secret, statementOf(text, request)), Buffer.from(text)]);
  }

  #unseal(sealed: Buffer, request: Buffer | null): unknown {
    const text = sealed.toString('utf8', proofBytes);
    const proofs = [sealed.subarray(0, proofBytes)];
    const isProven = provenSecret([this.#secret], statementOf(text, request), proofs) !== null;
    return isProven ? JSON.parse(text) : null;
  }
}

function statementOf(text: string, request: Buffer | null): string {
  return `kiwi replica ${request?.toString('hex', 0, proofBytes) ?? 'asks'} ${text}`;
}
