import { afterEach, describe, expect, it } from '@jest/globals';
import { Client, credentials, status } from '@grpc/grpc-js';
import { ChildNode } from '../testing/child-node.ts';
import { LocalTransports, until, untilConnected } from '../testing/local-transports.ts';
import { loadNodeServices } from '../wire/services.ts';

const local = new LocalTransports();
let child: ChildNode;

afterEach(async () => {
  await child.kill();
  await local.stopAll();
});

describe('a peer whose event loop is blocked by a computation', () => {
  it('stays connected and gives signals, which nobody else can give, until it is stopped', async () => {
    const node = await local.start('a', { timing: { pingIntervalMs: 50, silenceMaxMs: 3_000 } });
    child = new ChildNode('b', 0, { busyTimeoutMs: 60_000, timing: { pingIntervalMs: 50 } });
    await child.untilListening();
    child.order({ setPeers: [{ id: 'a', address: node.address }] });
    await until(() => child.events.includes('connected'), 'the child to be connected');
    // Its thread needs a moment to start.
    while (node.handler.busy.length === 0) await child.compute(300);
    node.transport.setPeers([{ id: 'b', address: child.address }]);
    await untilConnected(node.transport);
    const states: string[] = [];
    node.transport.onPeerState((_, state) => states.push(state));

    child.order({ computeMs: 60_000 });
    const signals = node.handler.busy.length;
    // They take longer than the permitted silence.
    await until(() => node.handler.busy.length > signals + 60, 'the signals');
    expect(new Set(node.handler.busy)).toEqual(new Set(['b']));
    expect(states).toEqual([]);

    child.signal('SIGSTOP');
    await until(() => states.includes('disconnected'), 'silence');
    const allSigns = node.handler.busy.length;
    const { path, requestSerialize, responseDeserialize } = loadNodeServices().busy;
    const stranger = new Client(node.address, credentials.createInsecure());
    const signal = { fromId: 'b', token: Buffer.alloc(24) };
    const refusal = await new Promise((resolve) =>
      stranger.makeUnaryRequest(path, requestSerialize, responseDeserialize, signal, resolve),
    );
    stranger.close();
    expect(refusal).toMatchObject({ code: status.UNAUTHENTICATED });
    expect(node.handler.busy).toHaveLength(allSigns);
  });
});
