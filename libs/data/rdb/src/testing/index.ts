export { readListpack, writeListpack } from '../packed/listpack.ts';
export { readZiplist, readZipmap } from '../packed/ziplist.ts';
export { sealBytes, sealPayload } from '../payload/payload.ts';
export { crc64 } from '../primitives/crc64.ts';
export { RdbWriter } from '../primitives/rdb-writer.ts';
export { rdbTypes } from '../values/rdb-types.ts';
export { malformedOlderPayloads, olderPayloads } from './older-payloads.ts';
export { sampleCommands, sampleFile, sampleValues } from './samples.ts';
