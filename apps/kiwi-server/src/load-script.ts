import { isAscii } from 'node:buffer';
import { chmodSync, mkdirSync, readdirSync, readFileSync, renameSync } from 'node:fs';
import { rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { cachedDataVersionTag } from 'node:v8';
import { Script } from 'node:vm';
import { crc32 } from 'node:zlib';

/** Each release of Node.js and each set of V8's flags needs a cache of its own. */
const cachesMax = 16;
const checksumBytes = 4;

/**
 * Runs a script that evaluates to the function of a CommonJS module. If V8 has no usable code cache
 * for it, `storeCode` writes one beside it, with all functions that have run by then.
 */
export function loadScript<Exports>(script: URL): { exports: Exports; storeCode: () => void } {
  const filename = fileURLToPath(script);
  const source = readFileSync(filename);
  const tag = cachedDataVersionTag();
  const cacheFile = join(dirname(filename), 'cache', `${process.version}-${tag}`);
  // V8 compares only the length of the source, and would run a damaged cache.
  const sourceChecksum = crc32(source);
  const cachedData = readCache(cacheFile, sourceChecksum);
  // Latin-1 needs no decoding, and stays outside the heap.
  const text = source.toString(isAscii(source) ? 'latin1' : 'utf8');
  const compiled = new Script(text, { filename, cachedData });
  const module = { exports: {} as Exports };
  const run = compiled.runInThisContext() as (...args: unknown[]) => void;
  run(module.exports, createRequire(filename), module, filename, dirname(filename));

  let isStored = compiled.cachedDataRejected === false;
  function storeCode(): void {
    // If a flag has changed since the start, the next start would reject the code.
    if (isStored || tag !== cachedDataVersionTag()) return;
    isStored = true;
    try {
      writeCache(cacheFile, sourceChecksum, compiled);
    } catch {
      // The installation is read-only, or its disk is full. The next start compiles again.
    }
  }
  return { exports: module.exports, storeCode };
}

function readCache(file: string, sourceChecksum: number): Buffer | undefined {
  try {
    const stored = readFileSync(file);
    const code = stored.subarray(checksumBytes);
    return stored.readUInt32BE(0) === crc32(code, sourceChecksum) ? code : undefined;
  } catch {
    return undefined;
  }
}

function writeCache(file: string, sourceChecksum: number, compiled: Script): void {
  const folder = dirname(file);
  mkdirSync(folder, { recursive: true });
  // Other users run the same installation. This also fails before the work if it is read-only.
  chmodSync(folder, 0o755);
  const others = readdirSync(folder);
  if (others.length >= cachesMax) for (const other of others) rmSync(join(folder, other));
  const code = compiled.createCachedData();
  const checksum = Buffer.alloc(checksumBytes);
  checksum.writeUInt32BE(crc32(code, sourceChecksum));
  const unfinished = `${file}.${process.pid}`;
  writeFileSync(unfinished, Buffer.concat([checksum, code]));
  chmodSync(unfinished, 0o644);
  renameSync(unfinished, file);
}
