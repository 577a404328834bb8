import { announcementOf } from '../../compatibility.ts';
import type { Client } from '../../session/client.ts';
import type { ServerCommand } from '../../session/session-command.ts';
import { administrative, container, helpCommand } from '../definitions.ts';
import { writeMap } from '../reply-fields.ts';

/** Writes the modules as MODULE LIST and HELLO show them. */
export function writeModules({ context, reply }: Client<'extension'>): void {
  const { modules } = announcementOf(context);
  reply.array(modules.length);
  for (const { name, version } of modules) {
    writeMap(reply, { name, ver: version, path: '', args: () => reply.array(0) });
  }
}

const list: ServerCommand<'extension'> = {
  ...administrative,
  name: 'module|list',
  arity: 2,
  flags: ['admin', 'noscript'],
  since: '4.0.0',
  summary: 'Names the modules of Redis that are built in: JSON, Bloom filters and search.',
  tips: ['nondeterministic_output_order'],
  run: writeModules,
};

export const moduleCommand: ServerCommand<'extension'> = container({
  name: 'module',
  since: '4.0.0',
  summary: 'Commands about modules, which Kiwi does not load.',
  subcommands: [
    list,
    helpCommand(
      { name: 'module' },
      {
        LIST: 'Name the modules whose types are built in.',
      },
    ),
  ],
});
