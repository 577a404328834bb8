import { open, rename } from 'node:fs/promises';

/** Writes a file completely or not at all. Its content is on the disk when it gets its name. */
export async function replaceFile(
  path: string,
  ...parts: readonly (string | Uint8Array)[]
): Promise<void> {
  const temporary = `${path}.tmp`;
  const file = await open(temporary, 'w');
  try {
    for (const part of parts) await file.writeFile(part);
    await file.sync();
  } finally {
    await file.close();
  }
  await rename(temporary, path);
}
