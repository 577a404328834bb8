import { lackingTypeOf } from '@kiwi/commands';
import { isRefusedCommand } from '../commands/refused-commands.ts';

/** Further commands and categories of Redis 8, of its modules, and of Valkey 9. */
const others = `
  hotkeys|get hotkeys|help hotkeys|reset hotkeys|start hotkeys|stop
  json.debug|help json.debug|memory
  @array @cms @cuckoo @search @tdigest @timeseries @topk @vectorset
`;

/** The commands by which the modules for search and time series talk within a cluster. */
const internal = /^(?:search|timeseries)\./;

const otherNames: ReadonlySet<string> = new Set(others.trim().split(/\s+/));

/**
 * Whether Redis or Valkey has a command or `@category` of this name in lower case, which Kiwi may
 * lack. Rules may name it. Any other unknown name is probably a mistake, and would protect nothing.
 */
export function isForeignName(name: string): boolean {
  return (
    isRefusedCommand(name) ||
    lackingTypeOf(name) !== undefined ||
    internal.test(name) ||
    otherNames.has(name)
  );
}
