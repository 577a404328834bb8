import { join } from 'node:path';
import type { Disk } from '@kiwi/data-directory';
import { createPrivate } from '@kiwi/data-directory';

const chunkBytes = 1024 * 1024;

/** Copies a directory with its content. The copy is durable, and only its owner may read it. */
export async function copyDirectory(disk: Disk, from: string, to: string): Promise<void> {
  await createPrivate(disk, to);
  for (const name of await disk.list(from)) {
    const { isFile } = await disk.status(join(from, name));
    await (isFile ? copyFile : copyDirectory)(disk, join(from, name), join(to, name));
  }
  await disk.syncDirectory(to);
}

/** The content of the copy is durable when this resolves, but its name is not. */
export async function copyFile(disk: Disk, from: string, to: string): Promise<void> {
  const chunk = Buffer.allocUnsafe(Math.min(chunkBytes, (await disk.size(from)) ?? 0));
  const source = await disk.open(from);
  try {
    const copy = await disk.create(to);
    try {
      for (let at = 0, bytes; (bytes = await source.read(chunk, at)) > 0; at += bytes) {
        await copy.write(chunk.subarray(0, bytes));
      }
      await copy.sync();
    } finally {
      await copy.close();
    }
  } finally {
    await source.close();
  }
}
