import { realDisk } from '../disk/real-disk.ts';

/** Makes the file names of a directory durable. */
export const { syncDirectory } = realDisk;
