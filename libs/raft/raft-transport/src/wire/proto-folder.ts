import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { NetworkError } from '@kiwi/kernel';

const landmark = join('kiwi', 'raft', 'v1', 'raft.proto');

/**
 * The folder with the `.proto` files: the nearest `proto/` at or above `startFolder`. In the
 * repository this is the one at its root, for code in both `src/` and `dist/`. A published package
 * has a copy at its own root.
 *
 * @throws NetworkError `KIWI_PROTO_MISSING` when there is none.
 */
export function findProtoFolder(startFolder = dirname(fileURLToPath(import.meta.url))): string {
  for (let folder = startFolder; ; folder = dirname(folder)) {
    const candidate = join(folder, 'proto');
    if (existsSync(join(candidate, landmark))) return candidate;
    if (folder === dirname(folder)) {
      throw new NetworkError('KIWI_PROTO_MISSING', `no proto/${landmark} above ${startFolder}`);
    }
  }
}
