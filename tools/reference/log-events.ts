import { logEventTable } from '@kiwi/observability';
import { code, section, table } from './markdown.ts';
import { sources } from './sources.ts';

/** A level and a name, as in `.warn('name'`, `#warnIf('name'` or `'warn', event: 'name'`. */
const logging = /[.#'](debug|info|warn|error|record)(?:(?:If)?\(|',\s+event:)\s*'([a-z][\w.]*)'/g;
/** Comments hold examples, and an awaited `info` is the command INFO of a Redis client. */
const notLogging = /^ *\*.*|await [\w.#]+/gm;

/** Fails unless the source logs exactly the events of the table, at their levels. */
export function logEventTables() {
  const declared = new Set<string>();
  const sections = Object.entries(logEventTable).map(([topic, levels]) => {
    const rows = Object.entries(levels).flatMap(([level, events]) =>
      Object.entries(events).map(([name, meaning]) => {
        declared.add(`${topic === 'Audit' ? 'record' : level}('${name}')`);
        return [code(name), level, meaning];
      }),
    );
    return section(topic, table(['Event', 'Level', 'Meaning'], rows));
  });
  const calls = sources.flatMap(({ text }) => [...text.replace(notLogging, '').matchAll(logging)]);
  const logged = new Set(calls.map(([, method, name]) => `${method}('${name}')`));
  const faults = [
    ...[...logged].filter((call) => !declared.has(call)).map((call) => `Declare ${call}.`),
    ...[...declared].filter((call) => !logged.has(call)).map((call) => `Nothing calls ${call}.`),
  ];
  if (faults.length > 0) throw new Error(`log-event-table.ts is out of date. ${faults.join(' ')}`);
  return sections.join('\n\n');
}
