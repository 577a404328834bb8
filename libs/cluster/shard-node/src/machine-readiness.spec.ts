import { beforeEach, expect, it } from '@jest/globals';
import { MachineReadiness } from './machine-readiness.ts';
import { VirtualMachines } from './testing/virtual-machines.ts';

let machines: VirtualMachines;
let host: string;
let readiness: MachineReadiness;
/** The ports of these shards answer a probe with 200. */
let busyShards: number[];
beforeEach(() => {
  machines = new VirtualMachines();
  const peers = machines.start(1);
  readiness = new MachineReadiness(
    peers,
    async () => ({ ok: true, reason: null }),
    machines.clock,
    async (shard) => busyShards.includes(shard),
  );
  busyShards = [];
  host = peers.addressOf(1, 0).host;
});

/** The processes of the shards 1 and 2 give these answers. */
function answer(...reasons: (string | null)[]): void {
  machines.hosts.set(host, () => reasons.shift());
}

async function probe(): Promise<unknown> {
  const [obstacle] = await Promise.all([readiness.obstacle(), machines.time.advance(2_000)]);
  return obstacle;
}

it('names the process that is not ready, until all are', async () => {
  answer(null, 'the data is being loaded');
  expect(await probe()).toEqual({
    ok: false,
    reason: 'the process of shard 2 on this machine is not ready: the data is being loaded',
  });
  answer(null, null);
  expect(await probe()).toBeNull();
});

it('waits two seconds for a process that hangs', async () => {
  machines.hosts.delete(host);
  expect(await probe()).toEqual({
    ok: false,
    reason: 'the process of shard 1 on this machine does not answer',
  });
});

it('takes the answer of its port for a process that is busy', async () => {
  machines.hosts.delete(host);
  busyShards = [1];
  expect(await probe()).toMatchObject({ reason: expect.stringContaining('shard 2') });
  busyShards = [1, 2];
  expect(await probe()).toBeNull();
});

it('asks each process once for probes that overlap', async () => {
  answer(null, null);
  expect(await Promise.all([readiness.obstacle(), probe()])).toEqual([null, null]);
  expect(machines.calls).toHaveLength(2);
});
