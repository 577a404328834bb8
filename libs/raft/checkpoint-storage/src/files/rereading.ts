import { errorCode } from './node-file-system.ts';

/** Runs a read, and once more after `EIO`. Only a second failure speaks of a bad sector. */
export async function rereading<T>(read: () => Promise<T>): Promise<T> {
  try {
    return await read();
  } catch (error) {
    if (errorCode(error) !== 'EIO') throw error;
    return read();
  }
}

/** As {@link rereading}, for a read that blocks. */
export function rereadingSync<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (errorCode(error) !== 'EIO') throw error;
    return read();
  }
}
