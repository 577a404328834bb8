import { describe, expect, it } from '@jest/globals';
import { runKiwi } from '../testing/run-kiwi.ts';

const commands =
  'serve status members doctor add remove rebalance reshard pin unpin transfer switchover upgrade backup import export restore verify watch bench completion'.split(
    ' ',
  );

async function served(...argv: string[]) {
  let settings: unknown;
  const { stderr } = await runKiwi(argv, {
    serve: async ({ configuration: { server, cluster } }) => {
      settings = { port: server.port, password: server.requirepass, directory: cluster.dataDir };
    },
  });
  return settings ?? stderr;
}

describe('The tree of commands', () => {
  it('is listed by --help, without the internal commands', async () => {
    const [list = ''] = (await runKiwi(['--help'])).stdout.split('\n\n');
    expect(list.match(/(?<=^ {2})\S+/gm)).toEqual(commands);
  });

  it.each(commands)('explains %s and its exit codes', async (command) => {
    const { exitCode, stdout } = await runKiwi([command, '-h']);
    expect([exitCode, stdout]).toEqual([0, expect.stringContaining('Exit codes: 0 = success')]);
  });

  it.each([
    ['serve', '--data-dir'],
    ['serve', '--check-config'],
    ['import', '--follow'],
    ['export', '--data-dir'],
    ['restore', '--or-earlier'],
    ['bench', '--value-bytes'],
  ])('completes %s with %s', async (command, flag) => {
    const { stdout } = await runKiwi(['completion', 'bash']);
    expect(stdout).toMatch(new RegExp(` ${command}\\) words='.*${flag} `));
  });

  it.each([
    [[], { port: 7379 }],
    [['serve', '--port', '1234'], { port: 1234 }],
    [['--requirepass', 'status'], { password: 'status' }],
    [['--requirepass', '-h'], { password: '-h' }],
    [['--data-dir', '/data'], { directory: '/data' }],
    [['--cluster-data-dir=/data'], { directory: '/data' }],
  ])('gives %j to the parser of the settings', async (argv, settings) => {
    expect(await served(...argv)).toMatchObject(settings);
  });

  it.each([
    [['statsu'], 'did you mean status?'],
    [['--prot', '1'], 'did you mean --port?'],
    [['import'], "missing required argument 'source'"],
    [['import', 'a', 'b'], 'too many arguments'],
    [['import', 'a', '--rate', '0'], '--rate 0: must be a number above 0'],
    [['export', 'a', '--address', 'ftp://a'], 'is not an address'],
    [['restore', 'a'], 'restore needs --data-dir'],
    [['restore', 'a', '--dry-run', '--shards', 'x'], '--shards x: use a number from 1 to'],
    [['bench', '--value-bytes', '0'], '--value-bytes 0: must be an integer'],
    [['watch'], "missing required argument 'prefix'"],
    [['watch', 'a', '-n', 'x'], 'The database "x" must be a number'],
    [['full-sync'], 'full-sync is for nodes only'],
  ])('refuses %j with exit code 1', async (argv, message) => {
    const { exitCode, stderr } = await runKiwi(argv);
    expect([exitCode, stderr]).toEqual([1, expect.stringContaining(message)]);
  });
});
