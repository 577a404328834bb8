export { addingCalls } from './file/adding-calls.ts';
export { decodeValue, isStream, payloadOf, recordOfPayload } from './file/decode-value.ts';
export { inspectedBytesOf } from './file/inspected-bytes.ts';
export { incompleteStreamAux, RdbFileWriter } from './file/rdb-file-writer.ts';
export { RdbParser, readRdb, readRdbInBatches } from './file/rdb-parser.ts';
export type {
  RdbAux,
  RdbFunction,
  RdbKey,
  RdbModuleData,
  RdbRecord,
  RdbSizes,
  RdbUnsupported,
} from './file/rdb-record.ts';
export { piecesOf } from './file/value-pieces.ts';
export {
  portableFunctionPayload,
  readFunctionPayload,
  withChecksum,
  writeFunctionPayload,
} from './payload/payload.ts';
export { jsonBytesInPayload, portablePayload } from './payload/portable-payload.ts';
export {
  revisionOfPayload,
  deserialize,
  serialize,
  serializeForRedis7,
} from './payload/value-payload.ts';
export { MalformedPayload } from './primitives/rdb-reader.ts';
export { releasedEntriesHolder } from './values/stream-group-codec.ts';
export { moduleType } from './values/rdb-types.ts';
