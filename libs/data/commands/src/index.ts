export { dataCommands } from './data-commands.ts';
export { containerOf, helpLines, wrongSubcommandCall } from './table/container.ts';
export { defaultEncodingLimits } from './table/encoding-limits.ts';
export { encodingOf } from './table/value-types.ts';
export type { EncodingLimits } from './table/encoding-limits.ts';
export { memoryUsage } from './generic/memory/memory-usage.ts';
export { unitArgument } from './geo/geo-arguments.ts';
export { jsonPathOf, jsonValuesAt } from './json/path/read-path.ts';
export type { JsonPath } from './json/path/json-path.ts';
export { globMatch } from './table/glob-match.ts';
export {
  integerArgument,
  parseMemoryValue,
  waitTimeoutOf,
  withRestOfWait,
} from './table/arguments.ts';
export { CommandError, noSuchKey, syntaxError } from './table/command-error.ts';
export { writeCommandDocs } from './table/command-docs-reply.ts';
export { writeCommandInfo } from './table/command-info-reply.ts';
export { firstKeyOf, keyArguments, keyedIn, keysOf } from './table/command-keys.ts';
export { writeCommandCount, writeCommandKeys, writeCommandList } from './table/command-reply.ts';
export {
  checkArity,
  fitsArity,
  fitsCall,
  hasExtraWord,
  CommandTable,
  wrongArity,
} from './table/command-table.ts';
export { notEveryMember, revisionOfCall } from './table/later-commands.ts';
export { parseSyntax } from './table/syntax/parse-syntax.ts';
export type { Effects } from './table/effects.ts';
export type { Blocking, CommandContext } from './table/command-context.ts';
export type {
  CommandFlag,
  CommandGroup,
  CommandInfo,
  Divisible,
  KeyFlag,
  KeySpec,
} from './table/command-info.ts';
export type { CommandHandler, DataCommand, Work } from './table/command.ts';
export { isLogFeature, logFeatures, newLogFeatures } from './table/log-features.ts';
export type { LogFeature } from './table/log-features.ts';
export { keysWithValues } from './string/mset.ts';
export { clientCallOf } from './replicated/client-call.ts';
export {
  describeLacking,
  lackingDataOfCall,
  lackingDataOfRecord,
  lackingTypeOf,
  storedIndexes,
} from './replicated/lacking-data.ts';
export { adviceOnCommand, lackingCommands } from './replicated/lacking-commands.ts';
export type { LackingData } from './replicated/lacking-data.ts';
export {
  definitionsAux,
  definitionsIn,
  definitionsNotice,
  definitionsText,
  textOfNotice,
} from './replicated/index-definitions.ts';
export type { IndexDefinitions } from './replicated/index-definitions.ts';
export { LeftOutKeys } from './replicated/left-out-keys.ts';
export type { LeftOutKey } from './replicated/left-out-keys.ts';
export { leaveOut, leaveOutCall, replicatedCommands } from './replicated/replicated-commands.ts';
export { copyOf } from './generic/keys/rename-and-copy.ts';
export {
  harmlessBytes,
  insufficientMemory,
  outOfMemoryMidway,
  reservedBytesOf,
  runWithRoom,
  WorkingMemory,
} from './limits/reserving.ts';
export type { CommandCapacity } from './table/capacity.ts';
export { obeysSizeLimits, replyBytesMax, replyTooLarge } from './limits/size-budget.ts';
export { refusalOfSize, refusalOnArrival } from './size-refusal.ts';
export { isIndexedType } from './table/value-types.ts';
export { writeFeedInfo } from './feed/feed-info.ts';
export { feedValueOf, fieldDeadlinesOf } from './feed/feed-value.ts';
export { changedFeedKeysOf, feedKeysIn, feedKeysOf } from './stream/stream-command.ts';
export { decodePage, feedPage, pageArguments, raisesFeedClock } from './feed/feed-page.ts';
export type { FeedPage, PageRecord, PageRequest } from './feed/feed-page.ts';
export { feedRangeOf, feedReadOf } from './feed/whole-feed-call.ts';
export type { FeedRange } from './feed/whole-feed-call.ts';
export { claimableEntries, countUnread, nextClaimMs } from './stream/delivery-limit.ts';
export { beyondClockError, floorOf, trimmedError } from './stream/feed-positions.ts';
export { anyElement } from './table/want.ts';
export type { ConsumerWant, Want } from './table/want.ts';
export { beginStream, beginStreams } from './stream/write-entries.ts';
export {
  fitSynonymLimits,
  synonymCalls,
  synonymLimits,
  tooManySynonyms,
  withSynonyms,
} from './replicated/synonyms.ts';
export type { Synonyms } from './replicated/synonyms.ts';
export { dialectParameter } from './replicated/index-definitions.ts';
export { fieldsetAt, fieldsetHandlers } from './hash/himport.ts';
export { Fieldsets } from './table/fieldsets.ts';
export { conditionsHold, execGuard, guardOf, isExecCondition } from './string/exec-guard.ts';
