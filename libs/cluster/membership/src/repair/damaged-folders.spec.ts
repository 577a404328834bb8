import { describe, expect, it } from '@jest/globals';
import { memoryDisk } from '@kiwi/data-directory';
import { silentLogger } from '@kiwi/kernel';
import { damagedFolderName, pruneAfterRecovery } from './damaged-folders.ts';

const folders = [1, 2, 3].map((day) => damagedFolderName(Date.UTC(2030, 0, day)));
const others = [`${folders[0]}-keep`, 'log'];

async function recovering() {
  const disk = memoryDisk();
  for (const name of [...folders, ...others]) await disk.createDirectory(`/data/${name}`);
  const self = { id: '1', role: 'learner' };
  const listeners: (() => void)[] = [];
  const raft = {
    status: { id: '1', membership: { members: [self] } },
    on: (_event: string, listener: () => void) => listeners.push(listener),
    readIndex: (): Promise<unknown> => Promise.resolve({}),
  };
  const configuration = { dataDirectory: '/data' };
  pruneAfterRecovery(raft as never, { configuration, world: { disk }, logger: silentLogger });
  const namesAs = async (role: string) => {
    self.role = role;
    for (const listener of listeners) listener();
    await new Promise(setImmediate);
    return (await disk.list('/data')).toSorted();
  };
  return { raft, self, namesAs };
}

describe('the folders with damaged data', () => {
  const all = [...folders, ...others].sort();

  it('go when a recovery is complete, except the newest and renamed ones', async () => {
    const { namesAs } = await recovering();
    expect(await namesAs('learner')).toEqual(all);
    expect(await namesAs('voter')).toEqual([...others, folders[2]].sort());
  });

  it('stay while no quorum confirms that the node has caught up', async () => {
    const { raft, namesAs } = await recovering();
    raft.readIndex = () => Promise.reject(new Error('There is no leader.'));
    expect(await namesAs('voter')).toEqual(all);
  });

  it('stay if the node was a voter only in an old membership', async () => {
    const { raft, self, namesAs } = await recovering();
    raft.readIndex = () => Promise.resolve((self.role = 'learner'));
    expect(await namesAs('voter')).toEqual(all);
  });
});
