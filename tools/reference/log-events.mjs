import { AuditLog, logLevels } from '@kiwi/observability';
import ts from 'typescript';
import { eventDescriptions } from './event-descriptions.mjs';
import { code, section, table } from './markdown.mjs';
import { collect, stringsOf } from './sources.mjs';

/** A record that begins with a sentence instead of such a name explains itself. */
const eventName = /^[a-z][a-z\d_.]*$/;

/** Takes names and levels from the source, and fails unless exactly these events are described. */
export function logEventTables() {
  const logged = collect(/log|audit/i, eventOf);
  const described = new Set(Object.values(eventDescriptions).flatMap(Object.keys));
  const names = new Set(logged.map(({ event }) => event));
  const faults = [
    ...[...names].filter((name) => !described.has(name)).map((name) => `Describe ${name}.`),
    ...[...described].filter((name) => !names.has(name)).map((name) => `Nothing logs ${name}.`),
  ];
  if (faults.length > 0) {
    throw new Error(`tools/reference/event-descriptions.mjs is out of date. ${faults.join(' ')}`);
  }
  const levelsOf = (name) => {
    const levels = logged.filter(({ event }) => event === name).map(({ level }) => level);
    return [...new Set(levels)].sort().join(', ');
  };
  return Object.entries(eventDescriptions)
    .map(([title, events]) => {
      const rows = Object.entries(events).map(([name, text]) => [code(name), levelsOf(name), text]);
      return section(title, table(['Event', 'Level', 'Meaning'], rows));
    })
    .join('\n\n');
}

/** The event that a syntax node logs, or null. */
function eventOf(node) {
  const record = stringsOf(node);
  if (record.event !== undefined && logLevels.includes(record.level)) return record;
  if (!ts.isCallExpression(node) || !ts.isPropertyAccessExpression(node.expression)) return null;
  const [first] = node.arguments;
  if (first === undefined || !ts.isStringLiteralLike(first)) return null;
  if (!eventName.test(first.text)) return null;
  const event = first.text;
  const receiver = node.expression.expression.getText();
  const method = node.expression.name.text;
  if (method === 'record' && /audit/i.test(receiver)) return { event, level: auditLevelOf(event) };
  if (logLevels.includes(method) && /log/i.test(receiver)) return { event, level: method };
  // A helper that passes its first argument on to the logger has its level in its name.
  const helper = /^#(debug|info|warn|error)([A-Z]|$)/.exec(method);
  return helper === null ? null : { event, level: helper[1] };
}

function auditLevelOf(event) {
  let used;
  const logger = Object.fromEntries(logLevels.map((level) => [level, () => (used = level)]));
  new AuditLog({ child: () => logger }).record(event, {});
  return `${used} (audit)`;
}
