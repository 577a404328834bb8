import { lookUp } from '@kiwi/datatypes';
import type { KeySpec } from '../table/command-info.ts';
import type { DataCommand } from '../table/command.ts';

/** It reads the key behind STORE as an option. */
function storePosition(args: readonly string[]): number | null {
  const lengths = { limit: 2, get: 1, by: 1 };
  let position: number | null = null;
  for (let i = 2; i < args.length; i++) {
    const option = (args[i] as string).toLowerCase();
    if (option === 'store' && i + 1 < args.length) position = i + 1;
    i += lookUp(lengths, option) ?? 0;
  }
  return position;
}

const formerSpecs: Readonly<Record<string, (spec: KeySpec) => KeySpec>> = {
  sort: (spec) =>
    spec.type === 'unknown' && spec.positionOf ? { ...spec, positionOf: storePosition } : spec,
  // The last MEMORY counts, even if it is the key.
  'json.debug': (spec) =>
    spec.type === 'keyword' ? { ...spec, options: { from: 1, values: {} } } : spec,
};

/** Up to the sixth revision, two commands mistake a key that is named like an option. */
export function withFormerKeys(command: DataCommand): DataCommand {
  const former = lookUp(formerSpecs, command.name);
  return former === undefined ? command : { ...command, formerKeys: command.keys.map(former) };
}
