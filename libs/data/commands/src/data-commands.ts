import { bitmapCommands } from './bitmap/bitmap-commands.ts';
import { bloomCommands } from './bloom/bloom-commands.ts';
import { feed } from './feed/feed-command.ts';
import { inFirstRevision } from './former/first-revision.ts';
import { upToSeventhRevision } from './former/seventh-revision.ts';
import { withFormerKeys } from './former/sixth-revision.ts';
import { upToThirdRevision } from './former/third-revision.ts';
import { genericCommands } from './generic/generic-commands.ts';
import { geoCommands } from './geo/geo-commands.ts';
import { hashCommands } from './hash/hash-commands.ts';
import { jsonCommands } from './json/json-commands.ts';
import { reservingMemory } from './limits/growing-commands.ts';
import { listCommands } from './list/list-commands.ts';
import { hyperloglogCommands } from './hyperloglog/hyperloglog-commands.ts';
import { setCommands } from './set/set-commands.ts';
import { sortedSetCommands } from './sorted-set/sorted-set-commands.ts';
import { streamCommands } from './stream/stream-commands.ts';
import { stringCommands } from './string/string-commands.ts';
import { suggestionCommands } from './suggestion/suggestion-commands.ts';
import type { DataCommand } from './table/command.ts';
import { heldUntilItsRevision } from './table/later-commands.ts';

/** Every command that works on the keyspace. */
export const dataCommands: readonly DataCommand[] = [
  ...bitmapCommands,
  ...bloomCommands,
  feed,
  ...genericCommands,
  ...geoCommands,
  ...hashCommands,
  ...hyperloglogCommands,
  ...jsonCommands,
  ...listCommands,
  ...setCommands,
  ...sortedSetCommands,
  ...streamCommands,
  ...stringCommands,
  ...suggestionCommands,
]
  .map(upToSeventhRevision)
  .map(withFormerKeys)
  .map(upToThirdRevision)
  .map(inFirstRevision)
  .map(reservingMemory)
  .map(heldUntilItsRevision);
