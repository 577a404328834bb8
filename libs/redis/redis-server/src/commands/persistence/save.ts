import type { CommandFlag } from '@kiwi/commands';
import { messageOf } from '@kiwi/kernel';
import type { Client } from '../../session/client.ts';
import type { ServerCommand } from '../../session/session-command.ts';
import { administrative } from '../definitions.ts';

const flags: readonly CommandFlag[] = ['admin', 'noscript', 'no_async_loading'];

/**
 * What the commands that create a checkpoint have in common. They are barriers, so they run after
 * the earlier writes of their connection are applied, and the checkpoint contains these writes.
 */
export const persistenceCommand = {
  ...administrative,
  flags,
  since: '1.0.0',
  barrier: true,
} as const;

/**
 * Unlike in Redis, other connections are served in the meantime. If a checkpoint is in progress,
 * SAVE waits for it instead of failing.
 */
export const save: ServerCommand<'persistence'> = {
  ...persistenceCommand,
  name: 'save',
  arity: 1,
  flags: [...persistenceCommand.flags, 'no_multi'],
  summary: 'Makes a checkpoint and replies when it is durable.',
  complexity: 'O(N) for N keys.',
  run: answerWhenSaved,
};

/** Makes a checkpoint, and replies when it is durable. */
export function answerWhenSaved(client: Client<'persistence'>): void {
  client.replyLater(
    client.context.persistence.save().then(
      () => (reply) => reply.ok(),
      (error: unknown) => (reply) => reply.error(`ERR The checkpoint failed: ${oneLine(error)}`),
    ),
  );
}

export const lastSave: ServerCommand<'persistence'> = {
  ...persistenceCommand,
  name: 'lastsave',
  arity: 1,
  flags: ['loading', 'stale', 'fast'],
  categories: ['admin', 'fast', 'dangerous'],
  barrier: false,
  summary: 'Returns the time of the last checkpoint in Unix seconds.',
  tips: ['nondeterministic_output'],
  run(client) {
    client.reply.integer(Math.floor(client.context.persistence.lastSaveMs / 1000));
  },
};

function oneLine(error: unknown): string {
  return messageOf(error).replaceAll(/[\r\n]+/g, ' ');
}

/**
 * With SCHEDULE, another checkpoint follows the one in progress, even if that is a background save.
 * Redis schedules a save only during a rewrite of the append-only file. In Kiwi, a checkpoint is
 * both.
 */
export const backgroundSave: ServerCommand<'logger' | 'persistence'> = {
  ...persistenceCommand,
  name: 'bgsave',
  syntax: '[SCHEDULE@3.2.2] [CANCEL@8.1.0]',
  history: [['3.2.2', 'Accepts SCHEDULE.']],
  arity: -1,
  summary: 'Starts a checkpoint. With SCHEDULE, it starts after one that is in progress.',
  run(client, args) {
    const schedule = args[1]?.toLowerCase() === 'schedule';
    if (args.length === 2 && args[1]?.toLowerCase() === 'cancel') {
      client.reply.error(refusalToCancel(client));
    } else if (args.length > 2 || (args.length === 2 && !schedule)) {
      client.reply.error('ERR syntax error');
    } else if (client.context.persistence.savingSinceMs === null) {
      saveInBackground(client);
      client.reply.simple('Background saving started');
    } else if (schedule) {
      saveInBackground(client);
      client.reply.simple('Background saving scheduled');
    } else {
      client.reply.error('ERR Background save already in progress');
    }
  },
};

/** The log corresponds to Redis's append-only file, and a checkpoint shortens it. */
export const rewriteAppendOnlyFile: ServerCommand<'logger' | 'persistence'> = {
  ...persistenceCommand,
  name: 'bgrewriteaof',
  arity: 1,
  summary: 'Starts a checkpoint, which shortens the log.',
  run(client) {
    const begins = client.context.persistence.savingSinceMs === null;
    saveInBackground(client);
    client.reply.simple(
      `Background append only file rewriting ${begins ? 'started' : 'scheduled'}`,
    );
  },
};

function refusalToCancel({ context }: Client<'persistence'>): string {
  return context.persistence.savingSinceMs === null
    ? 'ERR Background saving is currently not in progress or scheduled'
    : 'ERR A checkpoint cannot be cancelled: it keeps the log short, and clients are served meanwhile. INFO persistence shows when it has ended';
}

function saveInBackground({ context }: Client<'logger' | 'persistence'>): void {
  context.persistence.save().catch((error: unknown) => {
    context.logger.error('background_save_failed', { error });
  });
}
