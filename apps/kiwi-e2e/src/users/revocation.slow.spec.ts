import { expect, it } from '@jest/globals';
import { ErrorReply, RespClient, plainReply } from '@kiwi/resp-protocol/testing';
import { KiwiCluster, runProgram, secretFlag, waitUntil } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { inSoak, needs } from '@kiwi/test-needs';
import { Links } from '../partition/links.ts';

/** Errors are their first words, and a connection that ends in place of a reply is `closed`. */
function ask(client: RespClient, call: string): Promise<unknown> {
  return client.command(...call.split(' ')).then(
    (reply) => {
      const plain = plainReply(reply);
      return plain instanceof ErrorReply ? plain.line.split(' ')[0] : plain;
    },
    () => 'closed',
  );
}

const statusFor = async ({ port }: KiwiProcess, user: string): Promise<number> => {
  const headers = { authorization: `Basic ${btoa(`${user}:pw`)}` };
  return (await fetch(`http://127.0.0.1:${port}/console/session`, { headers })).status;
};

// With shards, a change waits for the machine that is cut off, which takes seconds.
it.each(inSoak([1, 2], [1]))(
  'a revoked user gets nothing from a machine that was cut off (shards: %i)',
  async (shards) => {
    const flags = [`--shards=${shards}`, secretFlag, '--server-request-timeout-ms=30000'];
    const cluster = await KiwiCluster.prepared(3, flags);
    const links = new Links();
    const clients: RespClient[] = [];
    const connect = async ({ port }: KiwiProcess, user = '') => {
      const client = await RespClient.connect({ port });
      clients.push(client);
      if (user !== '') expect(await ask(client, `AUTH ${user} pw`)).toBe('OK');
      return client;
    };
    try {
      await links.reroute(cluster.nodes);
      await cluster.launch();
      const admin = await connect(await cluster.leader());
      const follower = (await cluster.followers())[0] as KiwiProcess;
      for (const user of ['bob', 'carol', 'dave'])
        expect(await ask(admin, `ACL SETUSER ${user} on >pw ~* +@all`)).toBe('OK');
      const calls = ['GET a', 'GET b', 'DEL a', 'DEL b', 'ACL SETUSER bob2 on >x ~* +@all'];
      const bobs = await Promise.all(calls.map(() => connect(follower, 'bob')));
      const [carol, dave] = await Promise.all([connect(follower), connect(follower, 'dave')]);
      expect(await statusFor(follower, 'carol')).toBe(200);

      links.isolate(cluster.nodes.indexOf(follower) + 1);
      for (const call of [
        'ACL DELUSER bob',
        'ACL SETUSER carol resetpass',
        'SET a later',
        'SET b later',
      ])
        await waitUntil(call, async () => (await ask(admin, call)) !== 'INDETERMINATE');
      const ofBob = bobs.map((bob, at) => ask(bob, calls[at] as string));
      const ofCarol = ask(carol, 'AUTH carol pw');
      const ofDave = ask(dave, 'INCR count');
      // The node has read the commands above when it answers a later one.
      expect(await ask(await connect(follower), 'PING')).toBe('PONG');
      links.heal({ deliversLate: true });

      for (const reply of await Promise.all(ofBob)) expect(['NOPERM', 'closed']).toContain(reply);
      expect(await ofDave).toBe(1);
      expect(await statusFor(follower, 'carol')).toBe(401);
      // A node without a quorum accepts the password, and closes the connection afterwards.
      if ((await ofCarol) !== 'WRONGPASS')
        expect(['NOPERM', 'closed']).toContain(await ask(carol, 'GET a'));
      expect(await ask(admin, 'MGET a b')).toEqual(['later', 'later']);
      expect(await ask(admin, 'ACL USERS')).toEqual(['carol', 'dave', 'default']);
    } finally {
      await Promise.all(clients.map((client) => client.close()));
      await cluster.destroy();
      links.close();
    }
  },
);

needs(it, 'grpcurl')('a revocation is acknowledged only when every shard has it', async () => {
  const cluster = await KiwiCluster.prepared(1, ['--shards=2', '--requirepass=pw']);
  const { port, ports } = cluster.node(0);
  const overGrpc = async (at: number) => {
    const login = ['-H', `authorization: Basic ${btoa('bob:pw')}`];
    const call = ['-d', '{"node_id": 9}', `127.0.0.1:${at}`, 'kiwi.admin.v1.Admin/RemoveNode'];
    const { output } = await runProgram('grpcurl', ['-plaintext', ...login, ...call]);
    return /Code: (\w+)/.exec(output)?.[1];
  };
  const clients: RespClient[] = [];
  const connect = async (at: number) => {
    const client = await RespClient.connect({ port: at });
    clients.push(client);
    expect(await ask(client, 'AUTH default pw')).toBe('OK');
    return client;
  };
  try {
    await cluster.launch();
    const admin = await connect(port);
    const acknowledged = (call: string) =>
      waitUntil(call, async () => /^(?:OK|\d)$/.test(String(await ask(admin, call))));
    await acknowledged('ACL SETUSER bob on >pw ~* +@all');
    for (const at of ports) expect(await overGrpc(at)).toBe('NotFound');

    const info = await ask(await connect(port + 1), 'INFO server');
    const secondShard = Number(/process_id:(\d+)/.exec(String(info))?.[1]);
    process.kill(secondShard, 'SIGSTOP');
    expect(await ask(admin, 'ACL DELUSER bob')).toBe('INDETERMINATE');
    cluster.node(0).signal('SIGCONT');

    await acknowledged('ACL DELUSER bob');
    for (const at of ports) {
      expect(await ask(await connect(at), 'AUTH bob pw')).toBe('WRONGPASS');
      expect(await overGrpc(at)).toBe('Unauthenticated');
    }
  } finally {
    await Promise.all(clients.map((client) => client.close()));
    await cluster.destroy();
  }
});
