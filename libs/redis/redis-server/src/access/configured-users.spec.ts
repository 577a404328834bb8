import { describe, expect, it } from '@jest/globals';
import { User, Users } from '@kiwi/access-control';
import { realClock, silentLogger } from '@kiwi/kernel';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { ServerSettings } from '../settings.ts';
import { MemoryServer } from '../testing/memory-server.ts';
import { Revocations } from '@kiwi/state-machine';
import { ConfiguredUsers } from './configured-users.ts';
import { adoptUsers } from './catch-up.ts';

const namesOf = (users: Pick<Users, 'all'>): string => users.all.map(({ name }) => name).join(' ');

describe('A node with configured users', () => {
  /** A node with its record, which starts with the users of these names. */
  function nodeOf(copy: Users, isRunning = () => true) {
    let text: string | null = null;
    const read = (): string => {
      if (text === null) throw Object.assign(new Error('no such file'), { code: 'ENOENT' });
      return text;
    };
    let stop = (): void => undefined;
    return async (...names: string[]): Promise<ConfiguredUsers> => {
      stop();
      const configured = new ConfiguredUsers({
        users: names.map((name) => new User(name)),
        record: { read, write: (written) => (text = written) },
        logger: silentLogger,
        clock: realClock,
        onSettled: () => undefined,
        password: {
          applyTo: (user) => user,
          history: null,
          isPending: false,
          settled: Promise.resolve(),
          start: () => Promise.resolve(),
          stop: () => undefined,
        },
        cluster: {
          copy,
          revocations: new Revocations(),
          areKnown: true,
          adopt(users, replaces) {
            if (replaces || copy.list().length === 0) copy.replaceWith(users);
            return Promise.resolve(null);
          },
        },
      });
      stop = copy.onChanged(() => {
        if (isRunning()) configured.clusterChanged();
      });
      await configured.start();
      return configured;
    };
  }

  it('replaces those of the cluster only when its configuration has changed', async () => {
    const cluster = new Users();
    const start = nodeOf(cluster);
    await start('a');
    cluster.set(new User('b'));
    expect(namesOf((await start('a')).inForce)).toBe('a b default');
    expect(namesOf((await start('c')).inForce)).toBe('c default');
    expect(namesOf((await start()).inForce)).toBe('c default');
    expect(namesOf((await start('d')).inForce)).toBe('d default');
  });

  it('is not open while it has not replayed the users of the cluster', async () => {
    const cluster = new Users();
    let isRunning = true;
    const start = nodeOf(cluster, () => isRunning);
    await start('a');
    isRunning = false;
    cluster.replaceWith([]);
    isRunning = true;
    expect(namesOf((await start('a')).inForce)).toBe('a default');
  });

  it('that is new keeps those of the cluster', async () => {
    const cluster = new Users();
    cluster.set(new User('b'));
    expect(namesOf((await nodeOf(cluster)('a')).inForce)).toBe('b default');
  });

  it('does not load a file again that ACL LOAD has loaded', async () => {
    const cluster = new Users();
    const start = nodeOf(cluster);
    (await start('a')).fileHas([new User('b')]);
    cluster.replaceWith([new User('b').store()]);
    cluster.set(new User('c'));
    expect(namesOf((await start('b')).inForce)).toBe('b c default');
  });
});

describe('A server', () => {
  async function serve(
    settings: Partial<ServerSettings>,
    use: (ask: (...call: string[]) => Promise<unknown>, server: MemoryServer) => Promise<void>,
    view = {},
  ): Promise<void> {
    const server = await MemoryServer.start({ settings, view });
    const client = await server.connect();
    try {
      await use(async (...call) => plainReply(await client.command(...call)), server);
    } finally {
      await client.close();
      await server.stop();
    }
  }

  const error = (start: string) => ({ line: expect.stringContaining(start) });
  const users = ['default off', 'shop on >pw ~shop:* +@all'].map((line) => line.split(' '));

  it('gives its users to a cluster that has none, and to no other', () =>
    serve({ users }, async (ask, { redis: { context } }) => {
      expect(await ask('SET', 'a', '1')).toEqual(error('NOAUTH'));
      expect(await ask('AUTH', 'shop', 'pw')).toBe('OK');
      expect(await ask('ACL', 'SETUSER', 'later')).toBe('OK');
      expect(await adoptUsers(context.coordinator, [new User('late').store()], false)).toBeNull();
      expect(namesOf(context.coordinator.stateMachine.users)).toBe('default later shop');
    }));

  it('applies its users before it belongs to a cluster', () =>
    serve(
      { users },
      async (ask, { redis: { context } }) => {
        expect(await ask('PING')).toEqual(error('NOAUTH'));
        // The cluster that it is joining may have this user.
        expect(await ask('AUTH', 'other', 'pw')).toEqual(error('CLUSTERDOWN'));
        expect(await ask('AUTH', 'shop', 'pw')).toBe('OK');
        expect(namesOf(context.coordinator.stateMachine.users)).toBe('default');
      },
      { isMember: false },
    ));

  it('that lags behind runs no command by users that are outdated', () =>
    serve(
      {},
      async (ask, { redis: { context } }) => {
        const { coordinator } = context;
        const { catchUp } = context.access;
        expect(await ask('SET', 'a', '1')).toBe('OK');
        // As after a restart: the log has a password that the node has not applied yet.
        catchUp.isDone = false;
        const run = catchUp.run.bind(catchUp);
        catchUp.run = () => Promise.resolve('CLUSTERDOWN No leader');
        expect(await ask('SET', 'a', '2')).toEqual(error('CLUSTERDOWN'));
        catchUp.run = async () => {
          await adoptUsers(coordinator, [new User('default').store()], true);
          return run();
        };
        await ask('RESET');
        expect(await ask('SET', 'a', '3')).toEqual(error('NOAUTH'));
      },
      { appliedIndex: 0, lastIndex: 1 },
    ));

  it.each([
    ['resetpass', 'closed', null],
    ['off', 'closed', null],
    ['>other', 'OK', '1'],
  ])('that lags behind checks a login again when it has learned %s', (rule, reply, value) =>
    serve(
      {},
      async (ask, server) => {
        const { sessions, coordinator, access } = server.redis.context;
        const { users } = coordinator.applier;
        await ask('ACL', 'SETUSER', 'shop', 'on', '>pw', '~*', '+@all');
        const shop = await server.connect();
        const session = sessions.get(Number(plainReply(await shop.command('CLIENT', 'ID'))));
        // As without a quorum: the node applies a change that is older than the login.
        expect(session?.access.logIn('shop', 'pw', 'auth', false)).toBe(true);
        users.set(users.changed('shop', [rule], null));
        await access.catchUp.run();
        expect(await shop.command('SET', 'a', '1').then(plainReply, () => 'closed')).toBe(reply);
        expect(await ask('GET', 'a')).toBe(value);
        await shop.close();
      },
      { appliedIndex: 0, lastIndex: 1 },
    ),
  );

  it('forgets requirepass although the line of the default user repeats it', () =>
    serve({ requirepass: 'p', users: [['default', 'on', '>p', '~*', '+@all']] }, async (ask) => {
      expect(await ask('AUTH', 'p')).toBe('OK');
      expect(await ask('CONFIG', 'SET', 'requirepass', 'q')).toBe('OK');
      expect(await ask('AUTH', 'p')).toEqual(error('WRONGPASS'));
    }));

  it('gives all channels to new users only, with acl-pubsub-default allchannels', () =>
    serve({ aclPubsubDefault: 'allchannels', users: [['a', '+@all']] }, async (ask) => {
      await ask('ACL', 'SETUSER', 'b', '+@all');
      await ask('ACL', 'SETUSER', 'c', 'resetchannels');
      await ask('ACL', 'SETUSER', 'c', '+@all');
      await ask('ACL', 'SETUSER', 'd', 'resetchannels', '(+publish)');
      await ask('ACL', 'SETUSER', 'e', 'resetchannels', 'reset', '+@all');
      for (const name of ['a', 'b', 'd', 'e']) {
        expect(await ask('ACL', 'DRYRUN', name, 'PUBLISH', 'x', 'y')).toBe('OK');
      }
      expect(await ask('ACL', 'DRYRUN', 'c', 'PUBLISH', 'x', 'y')).toMatch(/no permissions/);
    }));

  const renamedCommands = [
    ['FLUSHALL', ''],
    ['SET', 'Put'],
    ['CONFIG', 'settings'],
    ['MIGRATE', ''],
    ['ONCE', ''],
  ] as const;

  it('knows renamed commands by their new names only', () =>
    serve({ renamedCommands }, async (ask) => {
      expect(await ask('put', 'a', '1')).toBe('OK');
      expect(await ask('SETTINGS', 'GET', 'timeout')).toEqual(['timeout', '0']);
      for (const call of ['flushall', 'SET a 2', 'CONFIG GET port']) {
        expect(await ask(...call.split(' '))).toEqual(error('ERR unknown command'));
      }
      expect(await ask(...'EVAL ONCE 1 n t INCR n'.split(' '))).toEqual(error('is disabled'));
      expect(await ask('EVAL', "redis.call('flushall')", '0')).toEqual(error('no permissions'));
      await ask('MULTI');
      await ask('EVAL', "redis.call('set', 'a', '2')", '0');
      await ask('PUT', 'b', '2');
      expect(await ask('EXEC')).toEqual([error('no permissions'), 'OK']);
      expect(await ask('EVAL', "return redis.call('mget', 'a', 'b')", '0')).toEqual(['1', '2']);
    }));
});
