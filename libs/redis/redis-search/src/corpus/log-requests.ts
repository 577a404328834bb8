// What a call asks of the log. These requests time out as those of clients do, with their errors.
import { CommandError } from '@kiwi/commands';
import type { DataCommand } from '@kiwi/commands';
import type { Coordinator, Step } from '@kiwi/coordinator';
import { OwnRequest } from '@kiwi/redis-server';
import type { Services } from '@kiwi/redis-server';
import { encodeCommand } from '@kiwi/resp-protocol';

/** It stands for a query where the state machine decides whether the data may be read. */
export const anyQuery: DataCommand = {
  name: 'ft.query',
  arity: 1,
  flags: ['readonly'],
  group: 'search',
  categories: [],
  keys: [],
  since: '1.0.0',
  summary: '',
  complexity: 'O(1)',
  work: 'constant',
  handler: () => undefined,
};
const noArguments = [''];

function request(submit: (client: OwnRequest) => void): Promise<void> {
  return new Promise((resolve, reject) => {
    submit(new OwnRequest((line) => (line === null ? resolve() : reject(new CommandError(line)))));
  });
}

/** Resolves when this node has applied every acknowledged write, with the leader's clock. */
export function readPoint(coordinator: Coordinator): Promise<number> {
  return new Promise((resolve, reject) => {
    // The handler resolves, because a reply would take until the end of the turn.
    const command: DataCommand = { ...anyQuery, handler: ({ nowMs }) => resolve(nowMs) };
    const failed = (line: string | null): void => {
      if (line !== null) reject(new CommandError(line));
    };
    coordinator.read(new OwnRequest(failed), command, noArguments, 0);
  });
}

/** Resolves when these steps have been applied here. */
export function commit(coordinator: Coordinator, steps: readonly Step[]): Promise<void> {
  return request((client) =>
    coordinator.transaction(client, { steps, watcher: null, isImplicit: true }),
  );
}

/** Resolves when an entry with the leader's present time has been applied here. */
export function tick(coordinator: Coordinator): Promise<void> {
  return commit(coordinator, [{ action: () => undefined }]).catch((error: CommandError) => {
    // The entry changes nothing, so its outcome is of no concern to the client.
    const isUnknown = error.message.startsWith('INDETERMINATE');
    throw isUnknown ? noTick : error;
  });
}

const noTick = new CommandError(
  'CLUSTERDOWN Documents have expired, and the log takes no entry to confirm it',
);

/** Deletes keys of database 0. */
export function unlink(
  { coordinator, commands }: Services<'commands' | 'coordinator'>,
  keys: readonly string[],
): Promise<void> {
  const command = commands.find('unlink')?.data as DataCommand;
  const args = ['UNLINK', ...keys];
  const frame = encodeCommand(args);
  return request((client) => coordinator.write(client, command, args, 0, frame, 0, frame.length));
}
