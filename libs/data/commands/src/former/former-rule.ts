import type { Revision } from '@kiwi/keyspace';
import type { CommandHandler, DataCommand, Work } from '../table/command.ts';
import { containerOf } from '../table/container.ts';

/** Returns what differs from the command of the next revision. */
export type FormerRule = (later: DataCommand) => { handler?: CommandHandler; work?: Work };

/** Each key of the table names one or more commands. */
export function byName<Row>(table: Record<string, Row>): ReadonlyMap<string, Row> {
  const rows = Object.entries(table);
  return new Map(rows.flatMap(([names, row]) => names.split(' ').map((name) => [name, row])));
}

/** Returns a function that lets a command follow its rule up to the revision `last`. */
export function rulesUpTo(last: Revision, table: Record<string, FormerRule>) {
  const rules = byName(table);
  return function withRule(later: DataCommand): DataCommand {
    if (later.subcommands?.some(({ name }) => rules.has(name)) === true) {
      return containerOf(later, later.subcommands.map(withRule));
    }
    const { handler, work } = rules.get(later.name)?.(later) ?? {};
    if (handler === undefined && work === undefined) return later;
    const either: CommandHandler | undefined =
      handler &&
      ((context, args, reply) =>
        (context.keyspace.revision > last ? later.handler : handler)(context, args, reply));
    const eitherWork: Work | undefined =
      work &&
      ((context, args, command) =>
        (context.keyspace.revision > last ? workOf(later) : work)(context, args, command));
    return { ...later, handler: either ?? later.handler, work: eitherWork ?? later.work };
  };
}

export const free: Work = () => 0;
export const workOf = ({ work }: DataCommand): Work => (work === 'constant' ? free : work);

/** Runs a handler with other arguments than those of the call. */
export const withArguments =
  (
    handler: CommandHandler,
    change: (args: readonly string[]) => readonly string[],
  ): CommandHandler =>
  (context, args, reply) =>
    handler(context, change(args), reply);
