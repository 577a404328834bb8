import { createReadStream } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { damagedError } from '../storage-errors.ts';
import { applyEdit, firstDamageOfTable, LogFileReader } from './leveldb-files.ts';
import type { LiveFiles, LogFileFaults } from './leveldb-files.ts';

export interface TornEnd {
  readonly file: string;
  /** Position in the file. */
  readonly at: number;
  /** Length in bytes. */
  readonly bytes: number;
}

/**
 * Checks the files of a closed LevelDB database. Reads all of them, at several hundred megabytes
 * per second, and changes nothing.
 *
 * LevelDB could check more than it does here, but `level` does not expose its options
 * `paranoid_checks` and `verify_checksums`. Without them, it skips damaged writes, starts with an
 * empty database when CURRENT is missing, and may abort the process when a table is damaged.
 *
 * @returns incomplete writes at the ends of files. LevelDB drops them, because a crash leaves an
 *   unacknowledged write in this state. Damage at the end of a file looks the same.
 * @throws StorageError `KIWI_LOG_CORRUPT` that names the file
 */
export async function checkFiles(directory: string): Promise<readonly TornEnd[]> {
  const names = new Set(await namesIn(directory));
  const damaged = (what: string) => damagedError(directory, what);
  if (!names.has('CURRENT')) {
    const isUsed = [...names].some((name) => /\.(ldb|sst|log|mark)$/.test(name));
    if (isUsed) throw damaged('the file CURRENT is missing');
    return [];
  }
  const manifest = (await readFile(join(directory, 'CURRENT'), 'latin1')).trimEnd();
  if (!names.has(manifest)) {
    throw damaged(`the file CURRENT names "${manifest}", and there is no such file`);
  }
  const live = await readManifest(directory, manifest);
  if (live === null) throw damaged(`the file ${manifest} does not match its checksums`);
  for (const [number, bytes] of live.tables) {
    const name = [fileName(number, 'ldb'), fileName(number, 'sst')].find((n) => names.has(n));
    if (name === undefined) throw damaged(`the file ${fileName(number, 'ldb')} is missing`);
    const file = await readFile(join(directory, name));
    if (file.length !== bytes) {
      throw damaged(`the file ${name} has ${file.length} bytes instead of ${bytes}`);
    }
    const at = firstDamageOfTable(file);
    if (at !== null) throw damaged(`the file ${name} does not match its checksum at byte ${at}`);
  }
  return checkLogs(directory, names, live.logNumber, damaged);
}

async function readManifest(directory: string, name: string): Promise<LiveFiles | null> {
  const live: LiveFiles = { logNumber: 0, tables: new Map() };
  let edits = 0;
  let applied = 0;
  const { damagedAt } = await readLogFile(join(directory, name), (edit) => {
    edits += 1;
    if (applyEdit(live, edit)) applied += 1;
  });
  return damagedAt === null && edits > 0 && applied === edits ? live : null;
}

async function readLogFile(
  path: string,
  onRecord: (record: Buffer) => void = () => undefined,
): Promise<LogFileFaults & { readonly bytes: number }> {
  const reader = new LogFileReader(onRecord);
  const stream = createReadStream(path, { highWaterMark: 1024 * 1024 });
  for await (const chunk of stream) reader.write(chunk as Buffer);
  return { ...reader.end(), bytes: stream.bytesRead };
}

async function checkLogs(
  directory: string,
  names: ReadonlySet<string>,
  logNumber: number,
  damaged: (what: string) => Error,
): Promise<readonly TornEnd[]> {
  // 0 until a new database has been opened completely.
  if (logNumber > 0 && !names.has(fileName(logNumber, 'log'))) {
    throw damaged(`the file ${fileName(logNumber, 'log')} is missing`);
  }
  const tornEnds: TornEnd[] = [];
  for (const name of names) {
    if (!name.endsWith('.log') || Number.parseInt(name, 10) < logNumber) continue;
    const { damagedAt, tornAt, bytes } = await readLogFile(join(directory, name));
    if (damagedAt !== null) {
      throw damaged(`the file ${name} does not match its checksum at byte ${damagedAt}`);
    }
    if (tornAt !== null) tornEnds.push({ file: name, at: tornAt, bytes: bytes - tornAt });
  }
  return tornEnds;
}

function fileName(number: number, extension: string): string {
  return `${String(number).padStart(6, '0')}.${extension}`;
}

async function namesIn(directory: string): Promise<readonly string[]> {
  try {
    return await readdir(directory);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return [];
    throw error;
  }
}
