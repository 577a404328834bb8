import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import type { ZlibOptions } from 'node:zlib';

/** Runs `gzip` and `gunzip` of `node:zlib`. */
export interface Gzip {
  compress(bytes: Buffer, options: ZlibOptions): Promise<Buffer>;
  decompress(bytes: Buffer, options: ZlibOptions): Promise<Buffer>;
}

export const gzipInThreadPool: Gzip = { compress: promisify(gzip), decompress: promisify(gunzip) };
