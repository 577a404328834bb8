// The driver of @kiwi/replica. main.ts describes the protocol.
import { createInterface } from 'node:readline';
import { foundCluster, openReplica } from '@kiwi/replica';
import { at } from '../../common/lists.ts';

const [directory = '', id = '', ...addresses] = process.argv.slice(2);
const member = { id, directory, address: at(addresses, Number(id)) };
const machine = {
  initial: () => ({ bytes: 0 }),
  apply: (state: { bytes: number }, command: Buffer) => (state.bytes += command.length),
};
if (id === '0') await foundCluster(member);
const replica = await openReplica({ ...member, join: at(addresses, 0), machine });
console.log('ready');
for await (const line of createInterface({ input: process.stdin })) {
  const [inFlight = 0, seconds = 0] = line.split(' ').map(Number);
  const figures = replica.leader === id ? await load(inFlight, seconds) : null;
  console.log(JSON.stringify(figures));
}
await replica.close();

async function load(inFlight: number, seconds: number) {
  const command = Buffer.alloc(100, 'x');
  const times: number[] = [];
  const startMs = performance.now();
  const write = async () => {
    for (let sentMs; (sentMs = performance.now()) < startMs + 1000 * seconds;) {
      await replica.submit(command);
      times.push(performance.now() - sentMs);
    }
  };
  await Promise.all(Array.from({ length: inFlight }, write));
  const rate = (1000 * times.length) / (performance.now() - startMs);
  const sorted = Float64Array.from(times).sort();
  return [rate, ...[0.5, 0.99].map((share) => sorted[Math.floor(share * sorted.length)])];
}
