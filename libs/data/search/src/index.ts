export type {
  Answer,
  CellLoader,
  Lease,
  LoadedCells,
  LoadedRow,
  CursorOptions,
  Query,
  QueryKind,
  ShardContent,
  ShardResult,
  ShardValues,
} from './queries/query.ts';
export { leasesIn } from './aggregate/deferred-rows.ts';
export { describeDefinition, describedPairs } from './definition/describe-definition.ts';
export { coversKey, fieldNamed } from './definition/index-definition.ts';
export type { Field, IndexDefinition } from './definition/index-definition.ts';
export { alteredArguments, parseDefinition } from './definition/parse-definition.ts';
export type { Document } from './documents/document.ts';
export { documentOf } from './filter/document-of.ts';
export { checkFilter, verdictOfFilter } from './filter/index-filter.ts';
export { explanationOf } from './explain/explanation.ts';
export { ProfiledQuery } from './explain/profiled-query.ts';
export { parseQuery } from './query/parse-query.ts';
export { synonymUpdateOf } from './definition/synonym-update.ts';
export { askForIndexes, permissionFor } from './transfer/ask-for-indexes.ts';
export type { Ask } from './transfer/ask-for-indexes.ts';
export { CarriedIndexes } from './transfer/carried-indexes.ts';
export type { HiddenKeys, IndexView } from './index/index-view.ts';
export { SearchIndex } from './index/search-index.ts';
export type { TermStatistics } from './selection/selection.ts';
export { sumOfStatistics } from './selection/statistics.ts';
export { mergeTagValues, tagValuesOf } from './selection/tag-values.ts';
export { queryOf } from './dispatch/query-of.ts';
