/** All search indexes of a server, as they travel to another one. */
export interface IndexDefinitions {
  /** `args` are those of FT.CREATE behind the name. */
  readonly indexes: readonly { readonly name: string; readonly args: readonly string[] }[];
  readonly aliases: readonly (readonly [alias: string, index: string])[];
}

/** The auxiliary field that has them in an RDB file of Kiwi. Other servers ignore it. */
export const definitionsAux = 'kiwi-indexes';

export function definitionsText({ indexes, aliases }: IndexDefinitions): string {
  return JSON.stringify({ indexes: indexes.map(({ name, args }) => ({ name, args })), aliases });
}

/** Reads a `definitionsText`. Returns null for any other text. */
export function definitionsIn(text: string): IndexDefinitions | null {
  try {
    const { indexes, aliases } = JSON.parse(text) as IndexDefinitions;
    const names = indexes.map(({ name }) => name);
    const allNames = [...names, ...aliases.map(([alias]) => alias)];
    const isValid =
      areTexts(allNames) &&
      new Set(allNames).size === allNames.length &&
      indexes.every(({ args }) => areTexts(args)) &&
      aliases.every((pair) => areTexts(pair) && pair.length === 2 && names.includes(pair[1]));
    return isValid ? { indexes, aliases } : null;
  } catch {
    return null;
  }
}

function areTexts(value: unknown): boolean {
  return Array.isArray(value) && value.every((item) => typeof item === 'string');
}

const noticeStart = `${definitionsAux}:`;

/**
 * Tells replicas of a change. It is a PING, because FT.CREATE would fail on a Redis without search.
 * Only a Kiwi reads the message.
 */
export function definitionsNotice(definitions: IndexDefinitions): readonly string[] {
  return ['PING', noticeStart + definitionsText(definitions)];
}

/** The `definitionsText` of a `definitionsNotice`, or null for another call. */
export function textOfNotice([name, message = '']: readonly string[]): string | null {
  const isNotice = name === 'PING' && message.startsWith(noticeStart);
  return isNotice ? message.slice(noticeStart.length) : null;
}
