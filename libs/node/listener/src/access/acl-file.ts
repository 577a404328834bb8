import type { Disk } from '@kiwi/data-directory';
import type { UserFile } from '@kiwi/redis-server';

/**
 * The ACL file of this node, or the record of its configured users. Its texts are byte strings
 * (latin1). It is small and rarely used, so it is read and written synchronously. ACL LOAD and ACL
 * SAVE thus keep their order in a transaction.
 */
export function aclFile(disk: Disk, path: string): UserFile {
  return {
    read: () => disk.readFileNow(path).toString('latin1'),
    write: (text) => disk.replaceFileNow(path, Buffer.from(text, 'latin1')),
  };
}
