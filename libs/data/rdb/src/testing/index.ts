export { readListpack, writeListpack } from '../packed/listpack.ts';
export { readZiplist } from '../packed/ziplist.ts';
export { readZipmap } from '../packed/zipmap.ts';
export { sealPayload } from '../payload/payload.ts';
export { crc64 } from '../primitives/crc64.ts';
export { RdbWriter } from '../primitives/rdb-writer.ts';
export { rdbTypes } from '../values/rdb-types.ts';
export { sampleFile, sampleValues } from './sample-file.ts';
export { sealBytes } from '../payload/payload.ts';
