import { describe, expect, it } from '@jest/globals';
import { parseConfig, printConfiguration } from '../index.ts';
import type { ParameterRules } from '../index.ts';
import { isRedisConf } from './redis-conf.ts';

/** The file that a package of Redis 7.0 installs, without its comments. */
const packaged = `bind 127.0.0.1 -::1
protected-mode yes
port 6379
tcp-backlog 511
timeout 0
tcp-keepalive 300
daemonize yes
pidfile /run/redis/redis-server.pid
loglevel notice
logfile /var/log/redis/redis-server.log
databases 16
always-show-logo no
set-proc-title yes
proc-title-template "{title} {listen-addr} {server-mode}"
stop-writes-on-bgsave-error yes
rdbcompression yes
rdbchecksum yes
dbfilename dump.rdb
rdb-del-sync-files no
dir /var/lib/redis
replica-serve-stale-data yes
replica-read-only yes
repl-diskless-sync yes
repl-diskless-sync-delay 5
acllog-max-len 128
lazyfree-lazy-eviction no
oom-score-adj no
oom-score-adj-values 0 200 800
disable-thp yes
appendonly no
appendfilename "appendonly.aof"
appenddirname "appendonlydir"
appendfsync everysec
no-appendfsync-on-rewrite no
auto-aof-rewrite-percentage 100
aof-load-truncated yes
slowlog-log-slower-than 10000
notify-keyspace-events ""
list-compress-depth 0
hll-sparse-max-bytes 3000
stream-node-max-bytes 4096
activerehashing yes
client-output-buffer-limit normal 0 0 0
client-output-buffer-limit replica 256mb 64mb 60
client-output-buffer-limit pubsub 32mb 8mb 60
hz 10
dynamic-hz yes
jemalloc-bg-thread yes
`;

const parameterRules: ParameterRules = {
  names: [
    'timeout',
    'slowlog-log-slower-than',
    'notify-keyspace-events',
    'client-output-buffer-limit',
  ],
  check: (_, value) => (value === 'wrong' ? 'that is wrong' : null),
};

const parse = (text: string, argv: readonly string[] = [], env = {}) =>
  parseConfig({ file: { name: 'redis.conf', text }, env, argv, parameterRules });

/** The faults without the headline. */
function faultsOf(text: string, argv: readonly string[] = []): readonly string[] {
  try {
    parse(text, argv);
  } catch (error) {
    return (error as Error).message
      .split('\n')
      .slice(1)
      .map((line) => line.trim());
  }
  return [];
}

describe('A redis.conf', () => {
  it('is distinguished from TOML by its lines', () => {
    expect(isRedisConf(packaged)).toBe(true);
    expect(isRedisConf('# requirepass x\nmaxmemory 2gb\n')).toBe(true);
    expect(isRedisConf('[server]\nport = 7379 # maxmemory 2gb\n')).toBe(false);
    expect(isRedisConf('port = 7379\nbinding = "a"\nmode proxy\n')).toBe(false);
    expect(isRedisConf('')).toBe(false);
  });

  it('as installed by a package gives a node with the same settings', () => {
    const { server, cluster, log, parameters, notices } = parse(packaged);
    expect(server).toMatchObject({ binding: '127.0.0.1', port: 6379, tcpKeepaliveS: 300 });
    expect(cluster).toMatchObject({ enabled: false, dataDir: '/var/lib/redis' });
    expect(log.level).toBe('info');
    expect(parameters).toEqual({
      timeout: '0',
      'slowlog-log-slower-than': '10000',
      'notify-keyspace-events': '',
      'client-output-buffer-limit': 'normal 0 0 0 replica 256mb 64mb 60 pubsub 32mb 8mb 60',
    });
    expect(notices).toEqual([
      'redis.conf:7: daemonize: Kiwi stays in the foreground; let a service manager start it',
      'redis.conf:8: pidfile: Kiwi writes no such file',
      'redis.conf:10: logfile: Kiwi logs to its standard output',
      'redis.conf:30: appendonly: Kiwi always writes to its log',
      'redis.conf:33: appendfsync: Kiwi always syncs its log before it replies',
      expect.stringMatching(
        /^These directives of Redis have no effect and need none: tcp-backlog, .*hz/,
      ),
    ]);
  });

  it('is read by the rules of Redis: quotes, escapes, capitals', () => {
    const password = (line: string): string => parse(line).server.requirepass;
    expect(password('REQUIREPASS secret')).toBe('secret');
    expect(password('requirepass "a \\"b\\" \\x41\\n"')).toBe('a "b" A\n');
    expect(password('requirepass "gr\\xc3\\xbcn"')).toBe('grün');
    expect(password("requirepass 'it\\'s \\n'")).toBe("it's \\n");
    expect(password('requirepass #x')).toBe('#x');
    expect(password('requirepass ""')).toBe('');
    expect(password('requirepass “x y”\r\n')).toBe('x y');
    expect(password('requirepass x # why')).toBe('x');
  });

  it('may contain settings of Kiwi under the names of their flags', () => {
    const text = 'maxmemory 2gb\ncluster-enabled yes\nnode-id 1\ncluster-members 1:a:1 2:b:2\n';
    const { server, cluster } = parse(text);
    expect(server).toMatchObject({ maxmemoryBytes: 2 ** 31, port: 1 });
    expect(cluster.members.map(({ address }) => address)).toEqual(['a:1', 'b:2']);
  });

  it.each([
    ['bind * -::*', '0.0.0.0'],
    ['bind 0.0.0.0 ::', '::'],
    ['bind -::1 10.0.0.1', '10.0.0.1'],
    ['bind ::1', '::1'],
  ])('with %j listens on %s', (line, binding) => {
    expect(parse(line).server.binding).toBe(binding);
  });

  it.each([
    ['requirepass a b', 'server.requirepass: takes one value, not 2'],
    ['requirepass', 'requirepass: needs a value'],
    ['requirepass "a', 'the quotes do not balance'],
    ['requirepass a"b"', 'the quotes do not balance'],
    ['maxmemory 10%', 'server.maxmemory_bytes: found "10%"; allowed: a size'],
    ['maxmemroy 2gb', 'unknown directive maxmemroy; did you mean maxmemory?'],
    ['timeout wrong', 'timeout: that is wrong'],
    ['databases 32', 'databases: Kiwi has 16 databases'],
    ['replicaof 10.0.0.1 6379', 'replicaof: Kiwi replicates within its own cluster'],
  ])('with %j is refused', (line, message) => {
    const [fault, ...others] = faultsOf(`maxclients 100\n${line}\n`);
    expect(others).toEqual([]);
    expect(fault).toContain(`redis.conf:2: ${message}`);
  });

  it('keeps protected-mode, which is on by default', () => {
    expect(parse('protected-mode yes\n').server.protectedMode).toBe('yes');
    expect(parse('protected-mode no\n').server.protectedMode).toBe('no');
    expect(parse('maxclients 100\n').server.protectedMode).toBe('yes');
  });

  it('with TLS means the same here', () => {
    const { tls } = parse(
      'tls-cert-file a.crt\ntls-key-file a.key\ntls-ca-cert-file ca.crt\n' +
        'tls-auth-clients optional\ntls-cluster yes\ntls-replication yes\n',
    );
    expect(tls).toMatchObject({
      certificate: 'a.crt',
      key: 'a.key',
      ca: 'ca.crt',
      clients: 'required',
      clientCertificates: 'allowed',
      members: true,
      replication: true,
    });
    expect(faultsOf('tls-cluster yes\n')).toEqual([
      expect.stringContaining('a file if tls.members = true (redis.conf:1)'),
    ]);
  });

  it('can be turned into TOML by printing it', () => {
    const text = printConfiguration(parse('port 7000\nmaxmemory 1gb\ntimeout 60\n'));
    const again = parseConfig({
      file: { name: 'kiwi.toml', text },
      env: {},
      argv: [],
      parameterRules,
    });
    expect(again.server).toMatchObject({ port: 7000, maxmemoryBytes: 2 ** 30 });
    expect(again.parameters).toEqual({ timeout: '60' });
  });
});

describe('The flags of redis-server', () => {
  it('mean the same here, with several values where Redis takes several', () => {
    const command =
      '--port 7000 --requirepass x --maxmemory 256mb --maxmemory-policy allkeys-lru --bind 0.0.0.0 :: --dir /data ' +
      '--appendonly yes --save 60 1 300 10 --loglevel warning --protected-mode no --timeout 60';
    const { server, cluster, log, parameters, notices } = parse('#', command.split(' '));
    expect(server).toMatchObject({
      port: 7000,
      requirepass: 'x',
      maxmemoryBytes: 2 ** 28,
      maxmemoryPolicy: 'allkeys-lru',
      binding: '::',
    });
    expect([cluster.dataDir, log.level, parameters]).toEqual(['/data', 'warn', { timeout: '60' }]);
    expect(notices).toEqual(['These directives of Redis have no effect and need none: save']);
  });

  it('work as environment variables, too', () => {
    const env = {
      KIWI_MAXMEMORY: '2gb',
      KIWI_APPENDONLY: 'no',
      KIWI_NOTIFY_KEYSPACE_EVENTS: 'KEA',
    };
    const { server, parameters, notices } = parse('#', [], env);
    expect(server.maxmemoryBytes).toBe(2 ** 31);
    expect(parameters).toEqual({ 'notify-keyspace-events': 'KEA' });
    expect(notices).toEqual(['KIWI_APPENDONLY: Kiwi always writes to its log']);
  });

  it('override the section [parameters] of the file', () => {
    const text = '[parameters]\nmaxmemory = "1gb"\ntimeout = 5\n';
    expect(parse(text).server.maxmemoryBytes).toBe(2 ** 30);
    const { server, parameters } = parse(text, ['--maxmemory', '2gb', '--timeout=6']);
    expect([server.maxmemoryBytes, parameters]).toEqual([2 ** 31, { timeout: '6' }]);
  });

  it('do not hide mistyped names of settings', () => {
    expect(faultsOf('#', ['--cluster-membrs=1:a:1'])).toEqual([
      '--cluster-membrs: unknown flag; did you mean --cluster-members?',
    ]);
  });
});
