import { ageCheckpoint, agedSnapshot, ageLog } from '../age/aged-files.ts';
import { Crossings } from '../age/crossings.ts';
import { insist } from './changes.ts';
import type { Member } from './service/member.ts';
import type { Service } from './service/service.ts';

interface StoredMeta {
  readonly index: number;
  readonly term: number;
  readonly membership: { readonly index: number; readonly data: string };
}

/** Gives the only member of a new cluster the ages of the run, if it has any. */
export async function ageFounder(service: Service, founder: Member): Promise<void> {
  const { history, setup } = service;
  const { ages } = setup;
  if (ages === null) return;
  const write = () => insist(service, founder, (replica) => history.submit(replica));
  founder.start();
  await write();
  // The state adds up the time between the entries of a leader.
  founder.uptimeMs = ages.uptimeMs;
  await write();
  // A backup begins with a snapshot.
  await insist(service, founder, (replica) => replica.backup('/data/before-aging'));
  founder.kill();
  await founder.run(async () => {
    const { loop } = founder;
    const disk = founder.disk.attach(loop);
    const clock = founder.clock.attach(loop);
    await disk.remove('/data/before-aging');
    await ageCheckpoint({ disk, clock }, '/data/snapshots', ages, async ({ meta, header }) => {
      const young = JSON.parse(Buffer.from(meta).toString()) as StoredMeta;
      const data = Buffer.from(young.membership.data, 'base64');
      const snapshot = agedSnapshot({ ...young, membership: { index: 0, data } }, ages);
      await ageLog(disk, '/data/log', snapshot, ages);
      const membership = { ...young.membership, index: snapshot.membership.index };
      return { meta: Buffer.from(JSON.stringify({ ...young, ...snapshot, membership })), header };
    });
  });
  founder.start();
  // The state learns its index from the next entry. Until then, its batches count as expired.
  await write();
}

/** Takes a service through its life, and counts the ages that it passes. */
export async function watchingAges(service: Service, life: () => Promise<void>): Promise<void> {
  const { setup, reached } = service;
  if (setup.ages === null) return life();
  const crossings = new Crossings(setup.ages, reached);
  for (const { disk } of service.members) crossings.watchFiles(disk);
  await life();
  const [leader] = service.cast;
  const members = await insist(service, leader, (replica) => replica.status());
  const index = Math.max(...members.map(({ appliedIndex }) => appliedIndex ?? 0));
  crossings.read({ index, wallClockMs: leader.clock.wallClock });
}
