import { SeededRandom } from '@kiwi/kernel/testing';
import { drawAge } from '@kiwi/simulation';
import { CheckpointStorage } from '../checkpoint-storage.ts';
import { segmentName, unfinishedManifestName } from '../files/file-names.ts';
import { SimulatedDisk } from './simulated-disk.ts';

/**
 * A disk on which `/c` has no checkpoint, but numbers its checkpoints and segments from drawn ages.
 * The next `open` takes them from the leftovers of a crash.
 */
export async function agedDisk(seed: number): Promise<SimulatedDisk> {
  const random = new SeededRandom(seed);
  // A checkpoint of ten segments each second.
  const checkpoints = drawAge(random, { tenYears: 3.2e8, reach: 4 });
  const segments = drawAge(random, { tenYears: 3.2e9, reach: 8 });
  const disk = new SimulatedDisk();
  const options = { directory: '/c', release: '1', fileSystem: disk.process() };
  await (await CheckpointStorage.open(options)).close();
  const files = new Map(disk.files());
  for (const name of [unfinishedManifestName(checkpoints), segmentName(segments)]) {
    files.set(`/c/${name}`, new Uint8Array(0));
  }
  return new SimulatedDisk(files);
}
