import { ClusterError, GrpcRemoteNodes } from '@kiwi/admin-api';
import type { ClusterRequest } from '@kiwi/admin-api';
import { basicAuthorization } from '@kiwi/listener';
import type { Network } from '@kiwi/listener';
import { adminDefinition } from '@kiwi/membership';
import { memberCredentials } from '@kiwi/raft-transport';
import { ErrorReply } from '@kiwi/resp-protocol/testing';
import { withClient } from '../clients/simulated-client.ts';
import type { Stage } from '../stage/stage.ts';
import { EventLoop } from '../time/event-loop.ts';
import { Violation } from '../violation.ts';

export type Change = Extract<
  ClusterRequest,
  { type: 'addMember' | 'removeMember' | 'transferLeader' }
>;

export interface Answer {
  /** After `refused`, nothing has changed. */
  readonly kind: 'done' | 'refused' | 'unknown';
  readonly text: string;
}

const operatorHost = '10.0.2.1';
/** This is longer than the time for which a node retries a request. */
const patienceMs = 16_000;
const adminService = adminDefinition();

/** Sends the requests of an operator, each in one of the forms that the manual shows. */
export class AdminClient {
  readonly #stage: Stage;
  readonly #network: Network;

  constructor(stage: Stage) {
    this.#stage = stage;
    this.#network = stage.network.attach(operatorHost, new EventLoop(stage.scheduler));
  }

  async change(address: string, change: Change): Promise<Answer> {
    const [form, send] = this.#stage.random.pick<[string, () => Promise<Answer>]>([
      ['HTTP', () => this.#http(address, 'POST', ...routeOf(change))],
      ['gRPC', () => this.#call(address, change)],
      ['RESP', () => this.#command(address, commandOf(change))],
    ]);
    return this.#noted(`${JSON.stringify(change)} by ${form} at ${address}`, send);
  }

  /** Takes the next step of rebalancing. The text of `done` is the body of the response. */
  rebalance(address: string): Promise<Answer> {
    return this.request(address, 'POST', '/cluster/rebalance', {});
  }

  /** Calls a route that only HTTP has. The text of the answer is the body of the response. */
  request(address: string, method: string, path: string, fields?: object): Promise<Answer> {
    return this.#noted(`${method} ${path} ${JSON.stringify(fields ?? {})} at ${address}`, () =>
      this.#http(address, method, path, fields),
    );
  }

  async #noted(request: string, send: () => Promise<Answer>): Promise<Answer> {
    this.#stage.note('operator', `asks ${request}`);
    const answer = await send();
    this.#stage.note('operator', `has asked ${request}: ${answer.kind} ${answer.text}`);
    return answer;
  }

  async #http(address: string, method: string, path: string, fields?: object): Promise<Answer> {
    const [host = '', port] = address.split(':');
    const body = fields === undefined ? '' : JSON.stringify(fields);
    const authorization = basicAuthorization(this.#stage.plan.password);
    const head = [
      `${method} ${path} HTTP/1.1`,
      `Host: ${address}`,
      'Connection: close',
      'Content-Type: application/json',
      `Content-Length: ${body.length}`,
      ...(authorization === null ? [] : [`Authorization: ${authorization}`]),
    ];
    const socket = this.#network.connect({ host, port: Number(port), tls: null });
    let response = '';
    let isSent = false;
    socket.write(`${head.join('\r\n')}\r\n\r\n${body}`, (error) => (isSent = !error));
    socket.on('data', (chunk: Buffer) => (response += chunk.toString()));
    socket.on('error', () => undefined).setTimeout(patienceMs, () => socket.destroy());
    await new Promise((resolve) => socket.once('close', resolve));
    const [, status, text = ''] = /^HTTP\/1.1 (\d+).*?\r\n\r\n(.*\})\s*$/s.exec(response) ?? [];
    if (status === undefined) return { kind: isSent ? 'unknown' : 'refused', text: 'no response' };
    // The target of a transfer may have lost its directory since the operator has chosen it.
    const isDemoted = text.includes('is a learner and cannot lead');
    if (['400', '401', '403', '500'].includes(status) && !isDemoted)
      throw new Violation('known errors', `${method} ${path} at ${address} got ${status} ${text}`);
    return { kind: status === '200' ? 'done' : status === '504' ? 'unknown' : 'refused', text };
  }

  async #call(address: string, change: Change): Promise<Answer> {
    const nodes = new GrpcRemoteNodes(adminService, {
      openChannel: (to) => this.#network.grpc.openChannel(to, memberCredentials(null)()),
      authorization: () => basicAuthorization(this.#stage.plan.password),
    });
    try {
      await nodes.ask(address, change);
      return { kind: 'done', text: '' };
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error;
      return {
        kind: error.reason === 'indeterminate' ? 'unknown' : 'refused',
        text: error.message,
      };
    }
  }

  async #command(address: string, command: readonly string[]): Promise<Answer> {
    const { outcome } = await withClient(this.#stage, 'operator', { address }, (client) =>
      client.send(command, { patienceMs, expected: /^(ERR|TRYAGAIN) / }),
    );
    if (outcome.kind !== 'reply') return { kind: outcome.kind, text: outcome.reason };
    const { value } = outcome;
    return value instanceof ErrorReply
      ? { kind: 'refused', text: value.line }
      : { kind: 'done', text: '' };
  }
}

function routeOf(change: Change): [path: string, fields: object] {
  if (change.type === 'addMember') return ['/cluster/join', { address: change.address }];
  if (change.type === 'removeMember') return ['/cluster/leave', { node_id: change.nodeId }];
  return ['/cluster/transfer', change.target === null ? {} : { node_id: change.target }];
}

function commandOf(change: Change): string[] {
  if (change.type === 'addMember') return ['RAFT.NODE', 'ADD', '0', change.address];
  if (change.type === 'removeMember') return ['RAFT.NODE', 'REMOVE', String(change.nodeId)];
  return ['RAFT.TRANSFER_LEADER', ...(change.target === null ? [] : [String(change.target)])];
}
