import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { needs } from '@kiwi/test-needs';
import { commandBlocksOf, readPage, sectionOf } from './manual-text.ts';
import { repositoryFiles, root } from './repository-files.ts';
import { redisPort, Terminal } from './terminal.ts';

const threeReady = /((voter|leader) +ready[^]*){3}/;

let terminal: Terminal;
/** The blocks of the current section that have not run. A test must use all of them. */
let blocks: string[] = [];
beforeEach(async () => {
  terminal = await Terminal.open();
  blocks = [];
});
afterEach(async () => {
  await terminal.close();
  expect(blocks).toEqual([]);
});

function follow(page: string, heading: string): void {
  expect(blocks).toEqual([]);
  blocks = commandBlocksOf(sectionOf(readPage(`docs/${page}.md`), heading));
}

function next(): string {
  expect(blocks).not.toEqual([]);
  return (blocks.shift() as string).trim();
}

const run = (commands: string) => terminal.run(commands);
const step = () => run(next());

async function serving(ports: readonly number[], flags = ''): Promise<void> {
  for (const port of ports) await terminal.until(`redis-cli ${flags} -p ${port} DBSIZE`, /^\d+$/m);
}

/** Runs the Redis commands of a page, which it shows with or without `redis-cli`. */
async function runExamplesOf(page: string, flags = ''): Promise<string> {
  const cli = `redis-cli ${flags} -p 7379`;
  const lines = commandBlocksOf(readPage(page)).flatMap((block) => block.split('\n'));
  const commands = lines.flatMap((line) => {
    if (line.startsWith('redis-cli -p ')) return [line];
    return /^[A-Z.]+ /.test(line) ? [`${cli} --no-raw <<'END'\n${line}\nEND`] : [];
  });
  return commands.length === 0 ? '' : run([`${cli} FLUSHALL`, ...commands].join('\n'));
}

/** What the text beside the examples promises. */
const promised: Readonly<Record<string, RegExp>> = {
  'README.md': /The Running Fox/,
  'docs/using/bloom-filters.md': /1\) \(integer\) 1\n2\) \(integer\) 0/,
  'docs/using/consistency.md': /green/,
  'docs/using/feeds.md': /"order:1"[^]*"paid"/,
  'docs/using/json.md': /"\[2\.0,3\]"/,
  'docs/using/locks.md': /locks\n\d{16}\n0/,
  'docs/using/once.md': /30\n30/,
  'docs/using/search.md': /"book:1"[^]*"fable"[^]*"item:1"/,
  'docs/using/streams.md': /"resize"/,
  'docs/operating/storage.md': /OK\nOK/,
  'docs/operating/upgrades.md': /kiwi_version/,
};

needs(it, 'redis-cli')(
  'the cluster of the tutorial survives a kill, and runs the examples',
  async () => {
    follow('getting-started', 'Three nodes');
    await step();
    await serving([7379, 7380, 7381]);
    expect(await step()).toMatch(/100\n100$/);
    follow('getting-started', 'Kill a node');
    expect(await step()).toMatch(/^101$/m);
    await step();
    await terminal.until('redis-cli -p 7379 GET visits', /^101$/m);

    // Some pages load a file of the examples.
    await run(`ln -s '${root}/examples' examples`);
    for (const page of new Set([...Object.keys(promised), ...repositoryFiles('docs/using')])) {
      const output = `${page}\n${await runExamplesOf(page)}`;
      expect(output).not.toMatch(/\(error\)|Invalid argument/);
      if (promised[page] !== undefined) expect(output).toMatch(promised[page]);
    }
    await step();
  },
);

needs(
  it,
  'redis-cli',
  'openssl',
)('three nodes start with TLS, and a dead one is replaced', async () => {
  const tls = '--tls --cacert ca.crt';
  follow('operating/security', 'Start three nodes with TLS');
  while (blocks.length > 1) await step();
  await serving([7379, 7383, 7387], tls);
  await terminal.until(next(), threeReady);
  await expect(run('kiwi status')).rejects.toThrow('only TLS connections. Use --config');

  follow('operating/members', 'Replace a dead node');
  // The first block is the same procedure for separate hosts.
  next();
  expect(await step()).toContain('Member 3 was removed');
  await terminal.until(`redis-cli ${tls} -p 7391 GET greeting`, /hello/);
  const address = '--address rediss://127.0.0.1:7391';
  await terminal.until(`NODE_EXTRA_CA_CERTS=ca.crt kiwi status ${address}`, threeReady);
  expect(await runExamplesOf('docs/operating/security.md', tls)).toBe('OK\nOK\nOK');
});

needs(it, 'redis-cli')(
  'a standby site is set up, takes over twice, and is failed back',
  async () => {
    const section = (heading: string) => follow('operating/standby', heading);
    const threeStandbys = /(standby +ready +0\.0 s[^]*){3}/;
    follow('getting-started', 'Three nodes');
    await step();
    await serving([7379, 7380, 7381]);
    await step();
    section('Set it up');
    await step();
    await terminal.until('kiwi status', threeStandbys);
    section('Wait for the second site');
    expect(await run(next().replace('WAIT 3 1000', 'WAIT 3 0'))).toMatch(/^OK\n[345]$/);
    section('Switch over');
    expect(await step()).toMatch(
      /Nothing has changed[^]*is complete.*\n.*4, 5, 6\nStandbys: 1, 2, 3/,
    );
    expect(await step()).toContain('Standbys: 4, 5, 6');
    section('Run a drill');
    await step();
    await terminal.until('redis-cli -p 7390 GET balance', /100/);
    await terminal.until('kiwi status', threeStandbys);

    section('Fail over');
    const [stop = '', restore = ''] = next().split('\n');
    await run(stop);
    await expect(run(restore)).rejects.toThrow('The old cluster still has a leader');
    await run('kill -9 %1 %2 %3');
    // A restore that takes more than a second prints its progress between these lines.
    expect(await run(restore)).toMatch(/^The data reach up to the write of [^]*^Restored 2 keys/m);
    await step();
    await terminal.until('kiwi status --address 127.0.0.1:7382', threeReady);
    expect(await run('redis-cli -p 7384 GET balance')).toBe('100');
    const old = 'kiwi serve --cluster-members=$members --node-id=1';
    await expect(run(old)).rejects.toThrow('has taken over');
    section('Fail back');
    await step();
    await terminal.until('kiwi switchover 1 --address 127.0.0.1:7382', /Standbys: 4, 5, 6/);
  },
);

needs(it, 'redis-cli')('a node is sized, diagnosed, and restored to a point in time', async () => {
  follow('operating/backup', 'Enable backups');
  await step();
  await serving([7379]);
  await run('redis-cli -p 7379 MSET a 1 b 2; kiwi backup');
  follow('operating/sizing', 'Size a node');
  expect((await step()).match(/^(kiwi_keyspace\w+:|aof_base_size:[1-9])/gm)).toHaveLength(3);

  // The findings, and with them the exit code, depend on this machine, such as on its disk.
  const diagnose = () => run(`${next()} || test $? = 1`);
  follow('operating/operations', 'Operations');
  expect(await diagnose()).toMatch(/ready[^]*(Nothing is wrong|Warning:|CRITICAL:)/);
  follow('operating/recovery', 'Failure recovery');
  expect(await diagnose()).toMatch(/Nothing is wrong|Warning:|CRITICAL:/);

  // The manual gives whole seconds, so the writes must be a second away from the time.
  await run('sleep 1; time=$(date "+%F %T"); sleep 1; redis-cli -p 7379 SET c 3; kiwi backup');
  follow('operating/backup', 'Restore');
  expect(await run(next().replace(/"[\d-]+ [\d:]+"/, '"$time"'))).toContain('Restored 2 keys');
  await step();
  await terminal.until(next(), /^2$/m);

  await run('redis-cli -p 7379 FLUSHALL');
  follow('operating/backup', 'Undo an accidental FLUSHALL');
  await step();
  await serving([7399]);
  await step();
  expect(await run('redis-cli -p 7379 MGET a b c')).toContain('1\n2\n3');
});

needs(
  it,
  'redis-cli',
  'redis-server-8.8',
)('data comes from Redis, goes back, and is resharded', async () => {
  const redis = `redis-cli -p ${redisPort}`;
  const equalOffsets = /offset:(\d+)\s[^]*offset:\1$/;
  follow('getting-started', 'One node');
  await run(`${next()} > kiwi.log & node=$!`);
  await run(`redis-server-8.8 --bind 127.0.0.1 --port ${redisPort} > redis.log &`);
  await serving([7379, redisPort]);
  expect(await step()).toBe('OK\nhello');
  await run(`${redis} CONFIG SET repl-diskless-sync-delay 0; ${redis} SET a 1`);

  follow('operating/migration', 'Replicating from Redis');
  await step();
  await step();
  await terminal.until(next(), /master_link_status:up/);
  await run(`${redis} SET b 2`);
  await step();
  await terminal.until(next(), equalOffsets);
  expect(await step()).toBe('OK');
  await run(`redis-cli -p 7379 SET c 3; ${redis} CLIENT UNPAUSE`);

  follow('operating/migration', 'Exporting data');
  expect(await step()).toContain('3 keys');
  follow('operating/migration', 'Moving back to Redis');
  const replicate = next();
  await terminal.until(replicate, /master_link_status:up/);
  await terminal.until(`${next()}\n${replicate}`, equalOffsets);
  expect(await run(`${redis} REPLICAOF NO ONE; ${redis} MGET a b c`)).toBe('OK\n1\n2\n3');
  await run('redis-cli -p 7379 CLIENT UNPAUSE');

  follow('operating/shards', 'Resharding');
  await step();
  const dryRun = next();
  await expect(run(dryRun)).rejects.toThrow('The change would be refused');
  await run(`kill $node; wait $node; ${next()} > kiwi.log &`);
  await serving([7379, 7380, 7381, 7382]);
  await terminal.until(dryRun, /Nothing stands in its way/);
  expect(await step()).toContain('The change from 1 to 4 shards is complete');
  await terminal.until('kiwi status', /( ok\b[^]*){4}/);
  expect(await run('redis-cli -p 7379 MGET a b c')).toBe('1\n2\n3');
});
