import { request as requestHttp } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { request as requestHttps } from 'node:https';
import { text as textOf } from 'node:stream/consumers';
import { metricsOf } from '@kiwi/admin-api/health';
import type { Metrics, NodeStatus, Readiness } from '@kiwi/admin-api/health';
import { messageOf } from '@kiwi/kernel';
import { dialOptions, systemNames } from '@kiwi/kernel/names';
import { CliError, RefusalError, UnreachableError } from '../cli-error.ts';
import { targetAt } from './target.ts';
import type { Target } from './target.ts';

/** Talks to the HTTP API of one node. */
export class AdminClient {
  readonly #target: Target;
  readonly #timeoutMs: number;

  /** The time-out begins when the node's name is resolved. */
  constructor(target: Target, timeoutMs: number) {
    this.#target = target;
    this.#timeoutMs = timeoutMs;
  }

  status(): Promise<NodeStatus> {
    return this.get('/cluster/status');
  }

  async get<T>(path: string): Promise<T> {
    return acceptedJson<T>(await this.#send(path));
  }

  /**
   * Also resolves when the node is not ready.
   * @param hasShards whether the node could answer for other processes too, which it must not
   */
  async readiness(hasShards = false): Promise<Readiness> {
    const answer = await this.#send(hasShards ? '/readyz?scope=process' : '/readyz');
    return answer.status === 503 ? (JSON.parse(answer.text) as Readiness) : acceptedJson(answer);
  }

  async metrics(): Promise<Metrics> {
    const answer = await this.#send('/metrics');
    if (answer.status !== 200) throw new RefusalError(refusalOf(answer), answer);
    const lines = [...answer.text.matchAll(/^([a-z_]+)(\{[^}\n]*\})? (\S+)/gm)];
    return metricsOf(
      lines.map(([, name = '', labels = '', value]) => [name, labels, Number(value)]),
    );
  }

  /** @throws CliError with the reason when the cluster refuses the change */
  async post<T>(path: string, body: object): Promise<T> {
    return acceptedJson<T>(await this.#send(path, 'POST', body));
  }

  async delete<T>(path: string): Promise<T> {
    return acceptedJson<T>(await this.#send(path, 'DELETE'));
  }

  /** Sends one request. Unlike `fetch`, it accepts every port. */
  async #send(path: string, method = 'GET', body?: object): Promise<HttpAnswer> {
    const { origin, user, password, tls } = this.#target;
    const headers: Record<string, string> = {};
    if (body !== undefined) headers['content-type'] = 'application/json';
    if (password !== null) {
      const credentials = Buffer.from(`${user}:${password}`).toString('base64');
      headers['authorization'] = `Basic ${credentials}`;
    }
    const request = origin.startsWith('https:') ? requestHttps : requestHttp;
    const url = new URL(path, origin);
    const { host, lookup } = dialOptions(url.hostname.replace(/^\[|\]$/g, ''));
    let signal: AbortSignal | undefined;
    try {
      await systemNames.addresses(host);
      signal = AbortSignal.timeout(this.#timeoutMs);
      const response = await new Promise<IncomingMessage>((resolve, reject) => {
        request(url, { ...tls, lookup, method, headers, signal, agent: false }, resolve)
          .on('error', reject)
          .end(JSON.stringify(body));
      });
      return { status: response.statusCode ?? 0, text: await textOf(response) };
    } catch (error) {
      const reason = signal?.aborted
        ? `no answer within ${this.#timeoutMs / 1000} s`
        : messageOf(error);
      throw new UnreachableError(`No Kiwi node answers at ${origin}: ${reason}`);
    }
  }
}

function acceptedJson<T>(answer: HttpAnswer): T {
  if (answer.status !== 200) throw new RefusalError(refusalOf(answer), answer);
  return JSON.parse(answer.text) as T;
}

const tlsRequired =
  'This node serves only TLS connections. Use --config with the file of a node, or ' +
  '--address rediss://host:port with a private CA in NODE_EXTRA_CA_CERTS.';

function refusalOf({ status, text }: HttpAnswer): string {
  try {
    const { error } = JSON.parse(text) as { error: { code: string; message: string } };
    if (status === 421 && error.message.includes('only TLS')) return tlsRequired;
    if (status !== 401 && status !== 403) return `${error.message} (${error.code})`;
    // The other sentences are for other programs, such as curl.
    const [reason = error.message] = /^.*?\.(?= |$)/.exec(error.message) ?? [];
    const hint =
      ' Set REDISCLI_AUTH, or use --address redis://user:password@host:port, or --config.';
    return status === 401 ? `${reason}${hint}` : reason;
  } catch {
    return `The node answered with status ${status}: ${text.slice(0, 200)}`;
  }
}

interface HttpAnswer {
  readonly status: number;
  readonly text: string;
}

const answerMs = 2_000;

/**
 * The target that answers first, if it is wanted. Without any answer it is the first of the list,
 * so that the command reports what is wrong there.
 */
export async function firstToAnswer(
  targets: readonly [Target, ...Target[]],
  isWanted: (status: NodeStatus) => boolean = () => true,
): Promise<Target> {
  const [first] = targets;
  if (targets.length === 1) return first;
  return wantedAmong(targets, isWanted, answerMs).catch(() => first);
}

/** @throws AggregateError with the reason of each target */
function wantedAmong(
  targets: readonly Target[],
  isWanted: (status: NodeStatus) => boolean,
  timeoutMs: number,
): Promise<Target> {
  const answers = targets.map(async (target) => {
    const status = await new AdminClient(target, timeoutMs).status();
    if (!isWanted(status)) throw new Error('another node answers there');
    return target;
  });
  return Promise.any(answers);
}

const portOf = (address: string): string => /\d+$/.exec(address)?.[0] ?? '';

/**
 * Where another member may answer, as the node at `target` names it. Members know the port of Raft.
 * If HTTP has a port of its own, it is probably the same for all of them.
 */
export function memberTargets(
  target: Target,
  asked: NodeStatus,
  address: string,
): readonly [Target, ...Target[]] {
  const named = targetAt(target, address);
  const port = portOf(target.origin);
  if (portOf(asked.address) === port) return [named];
  return [named, targetAt(target, address.replace(/\d+$/, port))];
}

/** The leader, for what only the leader can do. */
export async function findLeader(target: Target): Promise<Target> {
  const asked = await new AdminClient(target, 5_000).status();
  const { node_id, leader_id, leader_address } = asked;
  if (leader_id === null || leader_address === null) {
    throw new CliError('There is no leader. Try again in a moment.');
  }
  // The target's own address may differ from the one that the members use.
  if (leader_id === node_id) return target;
  const targets = memberTargets(target, asked, leader_address);
  const isLeader = (status: NodeStatus) => status.node_id === leader_id;
  return wantedAmong(targets, isLeader, 5_000).catch(({ errors }: AggregateError) => {
    // The last target is the port for HTTP, if the members have one.
    const reason: unknown = errors.at(-1);
    throw new (reason instanceof UnreachableError ? UnreachableError : CliError)(
      `Only the leader can do this, and member ${leader_id} is out of reach at ` +
        `${targets.at(-1)?.origin} (${messageOf(reason)}). Run the command on its machine, or ` +
        'name its port for HTTP by --address.',
    );
  });
}
