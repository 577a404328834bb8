import { expect, it } from '@jest/globals';
import { ManualClock, SeededRandom } from '@kiwi/kernel/testing';
import { GrpcTransport } from '../grpc-transport.ts';
import { RecordingHandler } from '../testing/local-transports.ts';
import { VirtualGrpc } from '../testing/virtual-grpc.ts';

/** Two nodes connect, hear nothing of each other for a minute, and connect again. */
async function traceOfOutage(seed: number): Promise<string[]> {
  const clock = new ManualClock();
  const random = new SeededRandom(seed);
  const network = new VirtualGrpc(clock);
  const trace: string[] = [];
  const peers = ['a', 'b'].map((id) => ({ id, address: id }));
  for (const { id, address } of peers) {
    const secrets = () => ({ accepted: ['the secret'], isRequired: true });
    const grpc = network.networkOf(address);
    const transport = new GrpcTransport({
      id,
      address,
      secrets,
      clock,
      random,
      grpc,
      reflection: false,
    });
    transport.onPeerState((peer, state) => {
      trace.push(`${Math.round(clock.now())} ${id} ${state}`);
      if (state === 'connected') transport.sendPeer(peer, 7, Buffer.from('hello'));
    });
    transport.onPeerMessage((_from, _kind, payload) => {
      trace.push(`${Math.round(clock.now())} ${id} ${Buffer.from(payload).toString()}`);
    });
    await transport.start(new RecordingHandler());
    clock.schedule(0, () => transport.setPeers(peers));
  }
  await clock.advance(1_000);
  network.silent.add('b');
  await clock.advance(60_000);
  network.silent.clear();
  await clock.advance(10_000);
  return trace;
}

it('the transport runs in virtual time on another network, the same for the same seed', async () => {
  const trace = await traceOfOutage(1);
  const eventsOfA = trace.map((line) => line.split(' ')).filter(([, id]) => id === 'a');
  const states = eventsOfA.filter(([, , event]) => event !== 'hello');
  expect(states.map(([, , state]) => state)).toEqual(['connected', 'disconnected', 'connected']);
  expect(Number(states[1]?.[0])).toBeLessThan(5_000);
  expect(Number(states[2]?.[0])).toBeGreaterThan(61_000);
  expect(eventsOfA).toHaveLength(5);
  expect(await traceOfOutage(1)).toEqual(trace);
});
