import { jsonCommand, missingPathOr } from './json-command.ts';
import { pathOf, updateMatches, writeResults } from './matches.ts';

const noBoolean = missingPathOr('not a bool');

export const jsonToggle = jsonCommand({
  name: 'json.toggle',
  syntax: 'key path',
  arity: 3,
  access: 'changes',
  summary: 'Negates the booleans at a path, and returns the results.',
  run(call, reply) {
    const path = pathOf(call);
    const results = updateMatches(call, path, {
      accepts: (value) => typeof value === 'boolean',
      unmatched: noBoolean,
      change: (value) => [!value, !value],
    });
    writeResults(reply, path, results, (result) =>
      path.isLegacy ? reply.bulk(String(result)) : reply.integer(Number(result)),
    );
  },
});
