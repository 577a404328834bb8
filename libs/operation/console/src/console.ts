import { parseBasic } from '@kiwi/admin-api';
import type { AdminAccess, AdminRequest, AdminResponse, AdminRoute } from '@kiwi/admin-api';
import { onSharedTimer } from '@kiwi/kernel';
import type { Cancel, Clock } from '@kiwi/kernel';
import type { Processes } from '@kiwi/rpc';
import { requestBytesMax } from './browser/console-data.ts';
import type { CommandReply, ConsoleSession, Ticket } from './browser/console-data.ts';
import type { EditResult } from './browser/edit-data.ts';
import type { LocalClient, ServerLine } from './commands/local-connection.ts';
import { readRequestId, RecentRequests } from './commands/recent-requests.ts';
import { converse, readCommandRequest, runCommands } from './commands/run-commands.ts';
import type { CommandCaller, Send } from './commands/run-commands.ts';
import { readEditRequest } from './edits/edit-requests.ts';
import { runEdit } from './edits/run-edit.ts';
import { pageHeaders, pageRoutes } from './page-routes.ts';
import { ShardsWatch } from './shards/shards-watch.ts';
import type { ShardedCluster } from './shards/shards-watch.ts';
import { clusterUpdate } from './stream/cluster-update.ts';
import type { ClusterKnowledge } from './stream/cluster-update.ts';
import { LiveStreams } from './stream/live-streams.ts';
import type { Watch } from './stream/live-streams.ts';
import { observe } from './stream/node-report.ts';
import { OwnRecord } from './stream/own-record.ts';
import type { ObservedNode } from './stream/own-record.ts';
import { Reports } from './stream/reports.ts';

/** What the console needs from a node. The application implements it. */
export interface ConsolePort extends ObservedNode {
  cluster(): ClusterKnowledge;
  readonly processes: Processes;
  /** Null without shards. */
  readonly shards: ShardedCluster | null;
  /** Who may use the admin API. The console asks again while a page is open. */
  readonly access: AdminAccess;
  /** Describes the user with this name to the page. */
  session(user: string): ConsoleSession;
  /** Opens a connection to the Redis server. */
  connect(client: LocalClient): ServerLine;
}

const measureEveryMs = 1_000;
const json = { ...pageHeaders, 'content-type': 'application/json; charset=utf-8' };

/** The web console of a node: pages for browsers, a live stream, and commands. */
export class Console {
  readonly routes: readonly AdminRoute[];
  readonly #port: ConsolePort;
  readonly #own: OwnRecord;
  readonly #streams: LiveStreams;
  readonly #edits = new RecentRequests<Promise<EditResult>>();
  readonly #writes = new RecentRequests<Promise<readonly CommandReply[] | null>>();
  /** It differs between processes, and between their runs. */
  readonly #process: string;
  readonly #clock: Clock;
  readonly #stopMeasuring: Cancel;

  constructor(port: ConsolePort, clock: Clock) {
    const { wallClock } = clock;
    this.#clock = clock;
    this.#port = port;
    this.#own = new OwnRecord(port, wallClock);
    const { processes, shards } = port;
    this.#process = JSON.stringify([processes.self, wallClock()]);
    processes.serve(observe, (question) => ({
      ...this.#own.report(question),
      group: port.cluster(),
    }));
    const reports = new Reports(processes, wallClock);
    const watch: Watch =
      shards === null
        ? {
            reports,
            firstWaitMs: 250,
            update: (seen) => clusterUpdate(port.cluster(), reports, seen),
          }
        : new ShardsWatch(shards, reports);
    this.#streams = new LiveStreams(watch, clock);
    this.#stopMeasuring = onSharedTimer(clock, measureEveryMs, () => {
      this.#own.measure();
      this.#streams.tick();
    });
    this.routes = [...pageRoutes(), ...this.#dataRoutes()];
  }

  /** Shows an audited event on the page, if it concerns the cluster. */
  happened(name: string, fields: object): void {
    this.#own.happened(name, fields);
  }

  /** Ends all streams, so that the HTTP server can close. */
  stop(): void {
    this.#stopMeasuring();
    this.#streams.stop();
  }

  #dataRoutes(): readonly AdminRoute[] {
    return [
      {
        method: 'GET',
        path: '/console/session',
        summary: 'The user of the web console, and what it may do there.',
        purpose: 'user',
        handle: ({ caller }) => ({
          headers: json,
          body: JSON.stringify({
            ...this.#port.session(userOf(caller.authorization)),
            process: this.#process,
          }),
        }),
      },
      {
        method: 'GET',
        path: '/console/login',
        summary: 'Asks a browser for another user than ?leave=NAME.',
        purpose: 'read',
        handle: logIn,
      },
      {
        method: 'GET',
        path: '/console/stream',
        summary: 'The state of the cluster, once per second, as server-sent events.',
        purpose: 'user',
        handle: (request) => this.#stream(request),
      },
      {
        method: 'POST',
        path: '/console/commands',
        summary: 'Runs Redis commands: {"commands": [["GET", "key"]], "database": optional}.',
        purpose: 'user',
        bodyBytesMax: requestBytesMax,
        handle: (request) => this.#run(request),
      },
      {
        method: 'POST',
        path: '/console/edit',
        summary: 'Changes a key for the web console, if it is still what the user saw.',
        purpose: 'user',
        bodyBytesMax: requestBytesMax,
        handle: (request) => this.#edit(request),
      },
    ];
  }

  #stream({ method, caller }: AdminRequest): AdminResponse {
    const headers = { ...pageHeaders, 'content-type': 'text/event-stream; charset=utf-8' };
    if (method === 'HEAD') return { headers };
    if (this.#streams.isFull) return { status: 503, headers: { ...headers, 'retry-after': '5' } };
    const mayStay = (): boolean => this.#port.access.refusalOf('user', caller) === null;
    return { headers, body: this.#streams.open(mayStay) };
  }

  async #run(request: AdminRequest): Promise<AdminResponse> {
    const asked = readCommandRequest(request.body);
    if (this.#isForOtherProcess(request)) {
      const replies = asked.commands.map(() => ({ error: `INDETERMINATE ${otherProcess}` }));
      return { headers: json, body: JSON.stringify({ replies }) };
    }
    const { id } = request.body as { readonly id?: unknown };
    const user = userOf(request.caller.authorization);
    const run = () =>
      runCommands((client) => this.#port.connect(client), callerOf(request), asked, this.#clock);
    const running =
      id === undefined
        ? run()
        : this.#writes.once(user, readRequestId(id), run, Promise.resolve(null));
    const replies = (await running) ?? asked.commands.map(() => repeated);
    return { headers: json, body: JSON.stringify({ replies }) };
  }

  async #edit(request: AdminRequest): Promise<AdminResponse> {
    const edit = readEditRequest(request.body);
    if (this.#isForOtherProcess(request)) {
      const result: EditResult = { outcome: 'unknown', reason: otherProcess };
      return { headers: json, body: JSON.stringify(result) };
    }
    const { user, commands } = this.#port.session(userOf(request.caller.authorization));
    const conversation = {
      database: edit.database,
      run: (send: Send) => runEdit(send, edit, commands),
      failed: (reason: string): EditResult => ({ outcome: 'refused', reason }),
    };
    const result = await this.#edits.once(user, edit.id, () =>
      converse(
        (client) => this.#port.connect(client),
        callerOf(request),
        conversation,
        this.#clock,
      ),
    );
    return { headers: json, body: JSON.stringify(result) };
  }

  #isForOtherProcess({ body }: AdminRequest): boolean {
    const { process = this.#process } = body as Partial<Ticket>;
    return process !== this.#process;
  }
}

const otherProcess =
  'This request was meant for another node, or for this one before a restart, and may have run there. Behind a load balancer, the console needs sticky sessions.';

const repeated = {
  error: 'INDETERMINATE The browser repeated this request. The first one may have taken effect.',
};

const callerOf = ({ caller, callerPort }: AdminRequest): CommandCaller => ({
  remote: { host: caller.host, port: callerPort },
  credentials: caller.authorization === undefined ? null : parseBasic(caller.authorization),
});

const userOf = (authorization: string | undefined): string =>
  authorization === undefined ? 'default' : parseBasic(authorization).name;

/**
 * Browsers keep a password until a page refuses it. So this refuses the user that is to be left,
 * and sends everybody else back to the page.
 */
function logIn({ caller: { authorization }, query }: AdminRequest): AdminResponse {
  const isOther = authorization !== undefined && userOf(authorization) !== query['leave'];
  if (isOther) return { status: 303, headers: { ...pageHeaders, location: '/' } };
  return {
    status: 401,
    headers: {
      ...pageHeaders,
      'content-type': 'text/plain; charset=utf-8',
      'www-authenticate': 'Basic realm="kiwi"',
    },
    body: 'Sign in with the name and password of a user, or go back.\n',
  };
}
