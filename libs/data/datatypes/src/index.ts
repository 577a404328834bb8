export { addToBitField, fitIntoBitField, readBitField, writeBitField } from './bits/bit-field.ts';
export type { BitFieldOverflow, BitFieldType, ByteTarget } from './bits/bit-field.ts';
export { combinedBlock, populationCount } from './bits/bit-operations.ts';
export type { BitOperation } from './bits/bit-operations.ts';
export { firstBitOf, firstOtherByte, onesOf } from './bits/bit-search.ts';
export { BloomFilter } from './bloom/bloom-filter.ts';
export type { BloomOutcome, BloomPartContent, ReadonlyBloomFilter } from './bloom/bloom-filter.ts';
export {
  areKnownBloomOptions,
  bloomExpansionOf,
  bloomOptionsOf,
  decodeBloomHeader,
  encodeBloomHeader,
  bloomBytesMax,
  bloomErrorRate,
  bloomLayersMax,
  bloomTotal,
  checkBloomLayout,
} from './bloom/bloom-layout.ts';
export type { BloomLayer, BloomLayout } from './bloom/bloom-layout.ts';
export { newBloomLayout, nextBloomLayer } from './bloom/bloom-sizing.ts';
export { emptyListpackBytes, listpackStringBytes } from './encoding/listpack-size.ts';
export { SizePeaks } from './encoding/size-peaks.ts';
export { distanceBetween } from './geo/distance.ts';
export {
  geohashText,
  isOnMap,
  positionOfScore,
  scoreEndOf,
  scoreOfCell,
  scoreOfPosition,
} from './geo/geohash.ts';
export type { Position } from './geo/geohash.ts';
export { cosine, sine } from './geo/trigonometry.ts';
export { polygonOf, cellsCovering, isWithin } from './geo/search-area.ts';
export type { SearchShape } from './geo/search-area.ts';
export { fieldDeadlineMax } from './hash/field-deadlines.ts';
export { hashContentHeader, HashValue } from './hash/hash-value.ts';
export type { ReadonlyHashValue } from './hash/hash-value.ts';
export { VisibleHash } from './hash/visible-hash.ts';
export { cardinalityOf } from './hyperloglog/counting.ts';
export {
  cachedCardinality,
  emptyHyperLogLog,
  isDenseHyperLogLog,
  isHyperLogLog,
} from './hyperloglog/header.ts';
export { CorruptHyperLogLog } from './hyperloglog/registers.ts';
export { addToDense, describeSparse, holdsAll, HyperLogLog } from './hyperloglog/hyperloglog.ts';
export { areas } from './indexed/element-store.ts';
export type {
  Area,
  ElementStore,
  Piece,
  RecentElement,
  RecordBytes,
} from './indexed/element-store.ts';
export { IndexedHash } from './indexed/indexed-hash.ts';
export { IndexedSet } from './indexed/indexed-set.ts';
export { IndexedSortedSet } from './indexed/indexed-sorted-set.ts';
export { IndexedValue } from './indexed/indexed-value.ts';
export { estimateJson, jsonBytesBound } from './json/estimate-json.ts';
export { floatTypes, shownFloat } from './json/float-types.ts';
export type { FloatType } from './json/float-types.ts';
export { appendJson, formatJson } from './json/format-json.ts';
export type { JsonLayout } from './json/format-json.ts';
export {
  bytesOf as jsonBytesOf,
  copyBytesOf as jsonCopyBytesOf,
  depthOf as jsonDepthOf,
  isJsonContainer,
} from './json/item-tree.ts';
export {
  jsonBytesMax,
  jsonDepthMax,
  JsonError,
  JsonSizeError,
  jsonTooLarge,
} from './json/json-limits.ts';
export { JsonArray, JsonObject } from './json/json-node.ts';
export type { JsonNode } from './json/json-node.ts';
export {
  formatJsonNumber,
  isJsonInteger,
  isJsonNumber,
  jsonFloat,
  numericValue,
} from './json/json-number.ts';
export type { JsonNumber } from './json/json-number.ts';
export type { JsonPartContent } from './json/json-parts.ts';
export { escapeJsonString, unescapeJsonString } from './json/json-string.ts';
export { checkJsonLimits, JsonValue } from './json/json-value.ts';
export type { ReadonlyJsonValue } from './json/json-value.ts';
export { parseJson } from './json/parse-json.ts';
export { TextBuilder } from './json/text-builder.ts';
export { visitJson } from './json/visit-json.ts';
export { ListLeaf } from './list/list-leaf.ts';
export { ListValue } from './list/list-value.ts';
export type { ReadonlyListValue } from './list/list-value.ts';
export { countedPage, MapPart } from './map/map-part.ts';
export {
  cursorEnd,
  cursorOf,
  cursorOfBytes,
  hash32,
  partAtCursor,
  partIndex,
  powerOfTwoUpTo,
  rangeEnd,
} from './map/linear-hashing.ts';
export { lookUp } from './map/look-up.ts';
export { NameMap, NameSet } from './map/name-map.ts';
export type { ReadonlyNameSet } from './map/name-map.ts';
export {
  bufferBytes,
  grownArrayBytes,
  mapBytes,
  mapEntryBytes,
  objectBytes,
  setBytes,
  stringBytes,
} from './memory/heap-bytes.ts';
export { PackedLoan } from './packing/packed-loan.ts';
export type { PackedStore } from './packing/packed-loan.ts';
export { copied } from './string/packed-elements.ts';
export type { ElementSink, ScoredSink } from './string/element-sink.ts';
export {
  isPackedList,
  isPackedValue,
  packedLengthOf,
  packValue,
  unpackValue,
} from './packing/packed-value.ts';
export { packedValueBytesMax } from './packing/packed-header.ts';
export { packedUsageBytes } from './packing/packed-usage.ts';
export type { PageableValue, Pager } from './part/pager.ts';
export { PagedLeaf } from './part/pager.ts';
export type { Part, PartOwner, PartTracker } from './part/part.ts';
export type { SetChunk } from './set/set-chunk.ts';
export { areIntegers, SetPeaks } from './set/set-peaks.ts';
export { SetValue } from './set/set-value.ts';
export type { ReadonlySetValue } from './set/set-value.ts';
export { Leaf } from './part/leaf.ts';
export { formatDouble, parseDouble, shortestDecimal } from './number/double.ts';
export { formatExponential, formatFixed, formatGeneral } from './number/printf.ts';
export {
  decodeString,
  encodeString,
  addInt64,
  fitInt64,
  int64Max,
  int64Min,
  negateInt64,
  parseInt64,
  decrementUint64,
  fitUint64,
  incrementUint64,
  parseUint64,
  uint64Max,
  cappedDigits,
} from './number/int64.ts';
export type { EncodedString, Int64, Uint64 } from './number/int64.ts';
export {
  addExtendedFloats,
  compareExtendedFloats,
  largestExtendedFloat,
  negateExtendedFloat,
  formatExtendedFloat,
  parseExtendedFloat,
} from './number/extended-float.ts';
export type { ExtendedFloat } from './number/extended-float.ts';
export type { ScoreLeaf } from './sorted-set/score-leaf.ts';
export {
  /** @public A benchmark imports it from the build, which lint may not find yet. */
  before,
  belowMember,
  belowScore,
  upToMember,
  upToScore,
} from './sorted-set/score-order.ts';
export type { IsBefore } from './sorted-set/score-order.ts';
export { sortedSetContentHeader, SortedSetValue } from './sorted-set/sorted-set-value.ts';
export type { ReadonlySortedSetValue, ScoredMember } from './sorted-set/sorted-set-value.ts';
export { sortedSetOf, storedScore } from './sorted-set/stored-score.ts';
export { Consumer, ConsumerLeaf } from './stream/consumer.ts';
export { ConsumerGroup } from './stream/consumer-group.ts';
export type { PendingEntry, PendingPlace } from './stream/consumer-group.ts';
export type { EntryCursor } from './stream/entry-cursor.ts';
export type { TrimFilter, TrimOptions } from './stream/entry-log.ts';
export type { GroupChanges, GroupListener } from './stream/group-changes.ts';
export { GroupPart } from './stream/group-part.ts';
export { idleEntries, idleTime, nextIdleMs } from './stream/idle-entries.ts';
export type { IdleSearch } from './stream/idle-entries.ts';
export { noConsumer, PendingLeaf } from './stream/pending-leaf.ts';
export { recordsMax } from './stream/producers/producers.ts';
export type { ReadonlyProducers } from './stream/producers/producers.ts';
export {
  defaultRetention,
  longestRetention,
  ProducersPart,
} from './stream/producers/producers-part.ts';
export type { Retention } from './stream/producers/producers-part.ts';
export { keyOfRecord, RecordLeaf } from './stream/producers/record-leaf.ts';
export { releasedEntries } from './stream/released-entries.ts';
export {
  compareStreamIds,
  formatStreamId,
  streamIdAfter,
  streamIdBefore,
  streamIdMax,
  streamIdMin,
} from './stream/stream-id.ts';
export type { StreamId } from './stream/stream-id.ts';
export { nodeEntriesMax, StreamNode } from './stream/stream-node.ts';
export {
  consumersKind,
  groupKind,
  nodeKind,
  orderedGroupKind,
  orderedPendingKind,
  pendingKind,
  producersKind,
  recordsKind,
  uint64Of,
} from './stream/stream-part.ts';
export type { StreamHeader, StreamPart } from './stream/stream-part.ts';
export { writeEntryId } from './stream/entry-reply.ts';
export { StreamValue } from './stream/stream-value.ts';
export type { ReadonlyConsumerGroup, ReadonlyStreamValue } from './stream/stream-value.ts';
export { xxh64 } from './xxh3/xxh64.ts';
export { xxh128 } from './xxh3/xxh128.ts';
export {
  blockOf,
  byteOf,
  copyString,
  sliceOf,
  writeText,
  stringBytesMax,
  unshared,
} from './string/byte-strings.ts';
export type { ByteRange, ByteString, Latin1Buffer } from './string/byte-strings.ts';
export { ChunkedString, chunkBytes } from './string/chunked-string.ts';
export type { ReadonlyChunkedString } from './string/chunked-string.ts';
export { foldCase, upperCase } from './string/fold-case.ts';
export { completionsOf } from './suggestions/completions.ts';
export { SuggestionDictionary } from './suggestions/suggestion-dictionary.ts';
export type { ReadonlySuggestionDictionary } from './suggestions/suggestion-dictionary.ts';
export { faultOfSuggestion, suggestionBytesMax } from './suggestions/suggestion-entry.ts';
