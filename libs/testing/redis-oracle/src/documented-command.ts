import type { Reply } from '@kiwi/resp-protocol/testing';
import { followedRelease, isAmong } from '@kiwi/redis-recording';
import { itemsOf, pairsOf } from './compare.ts';

/** An argument in COMMAND DOCS. */
interface DocumentedArgument {
  readonly arguments?: readonly DocumentedArgument[];
  readonly [field: string]: unknown;
}

/**
 * The parts of a COMMAND DOCS entry that all servers share. They exclude sentences, because Kiwi
 * has its own.
 */
export interface DocumentedCommand {
  readonly since: string;
  readonly group: string;
  readonly flags: readonly string[];
  readonly deprecatedSince: string | null;
  /**
   * The releases of the changes, without their descriptions, up to the compared release.
   */
  readonly history: readonly string[];
  /** Without arguments that are newer than the compared release. */
  readonly arguments: readonly DocumentedArgument[];
}

/** The commands in a reply to COMMAND DOCS, by name. Subcommands have their full names. */
export function documentedCommands(
  reply: Reply,
  release = followedRelease,
): ReadonlyMap<string, DocumentedCommand> {
  const found = new Map<string, DocumentedCommand>();
  collect(reply, release, found);
  return found;
}

function collect(reply: Reply, release: string, found: Map<string, DocumentedCommand>): void {
  for (const [name, docs] of entriesOf(reply)) {
    const fields = entriesOf(docs);
    found.set(name, {
      since: textOf(fields.get('since')),
      group: textOf(fields.get('group')),
      flags: items(fields.get('doc_flags')).map(textOf).sort(),
      deprecatedSince: fields.has('replaced_by') ? textOf(fields.get('deprecated_since')) : null,
      history: items(fields.get('history'))
        .map((change) => textOf(items(change)[0]))
        .filter((since) => isAmong(release, { since })),
      arguments: documentedArguments(fields.get('arguments'), release),
    });
    const subcommands = fields.get('subcommands');
    if (subcommands !== undefined) collect(subcommands, release, found);
  }
}

function documentedArguments(reply: Reply | undefined, release: string): DocumentedArgument[] {
  return items(reply).flatMap((one) => {
    const { arguments: parts, flags, since, ...fields } = Object.fromEntries(entriesOf(one));
    delete fields['summary'];
    if (since !== undefined && !isAmong(release, { since: textOf(since) })) return [];
    return {
      ...Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, textOf(value)])),
      ...(since && { since: textOf(since) }),
      flags: items(flags).map(textOf).sort(),
      ...(parts && { arguments: documentedArguments(parts, release) }),
    };
  });
}

function items(reply: Reply | undefined): readonly Reply[] {
  return reply === undefined ? [] : itemsOf(reply);
}

function entriesOf(reply: Reply): Map<string, Reply> {
  const pairs = pairsOf(reply) as readonly (readonly [Reply, Reply])[];
  return new Map(pairs.map(([name, value]) => [textOf(name), value]));
}

function textOf(reply: Reply | undefined): string {
  switch (reply?.type) {
    case 'bulk':
    case 'integer':
      return String(reply.value);
    case 'simple':
      return reply.text;
    default:
      throw new Error(`not a text: ${reply?.type}`);
  }
}
