import { createServer } from 'node:http';
import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text as textOf } from 'node:stream/consumers';
import { afterEach, describe, expect, it } from '@jest/globals';
import { realClock } from '@kiwi/kernel';
import type { Clock } from '@kiwi/kernel';
import type { ReshardAnswer, ReshardChange } from '@kiwi/sharding';
import { parseTarget } from '../node/target.ts';
import { printer } from '../output.ts';
import { madeUpProgress } from '../testing/made-up-change.ts';
import { runKiwi } from '../testing/run-kiwi.ts';
import { orderOf, reshard } from './reshard.ts';
import type { ReshardFlags } from './reshard.ts';

/** An answer of `/cluster/reshard`, or what happens in its place. */
type Step = readonly [status: number, body: unknown] | 'dies' | 'interrupt';

const servers: Server[] = [];
afterEach(() => servers.splice(0).forEach(end));

function end(server: Server): void {
  server.close();
  server.closeAllConnections();
}

const at = (change: Partial<ReshardChange> | null): Step => [200, madeUpProgress(change)];
const error = (status: number, message: string): Step => [
  status,
  { error: { code: 'x', message } },
];

function answer(fields: Partial<ReshardAnswer>): Step {
  const transfers = [{ from: 0, to: 1, ranges: [], slots: 8192, keys: 500, bytes: 2 ** 20 }];
  const plan = { id: 1, from: 1, to: 2, transfers, heavy_slots: [], mixed_calls: [], refusals: [] };
  return [
    fields.state === 'refused' ? 409 : 200,
    { state: 'started', counted_for_ms: null, ...plan, ...fields },
  ];
}

interface Setting extends ReshardFlags {
  readonly json?: boolean;
  readonly isTTY?: boolean;
  readonly isUnbalanced?: boolean;
}

/** Runs the command against two machines, which take these steps together. Pauses take no time. */
async function run(shards: string | undefined, steps: readonly Step[], setting: Setting = {}) {
  const left = [...steps];
  const addresses = [] as string[];
  const requests = [] as string[];
  let interrupt: (signal: string) => void = () => undefined;
  for (const machine of [1, 2]) {
    const server = createServer((request, response) => {
      const send = (status: number, body: unknown) =>
        response.writeHead(status).end(JSON.stringify(body));
      if (request.url === '/cluster/status') {
        return send(200, { address: addresses[machine - 1], shard: { index: 0, machine } });
      }
      if (request.url === '/cluster/shards') {
        const machines = addresses.map((address, i) => ({ id: i + 1, address, processes: 2 }));
        return send(200, { machines, shards: [], moves: setting.isUnbalanced ? [{}] : [] });
      }
      return void textOf(request).then((body) => {
        requests.push(`${machine} ${request.method} ${body}`.trim());
        const step = left.shift() ?? 'dies';
        if (step === 'dies') end(server);
        else if (step === 'interrupt') interrupt('SIGINT');
        else send(...step);
      });
    });
    servers.push(server);
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    addresses.push(`127.0.0.1:${(server.address() as AddressInfo).port}`);
  }
  let nowMs = 0;
  let stdout = '';
  let stderr = '';
  const clock: Clock = {
    ...realClock,
    now: () => nowMs,
    schedule: (ms, callback) => ((nowMs += 4 * ms), realClock.schedule(0, callback)),
  };
  const exitCode = await reshard(
    parseTarget(addresses[0] as string),
    orderOf(shards, setting),
    printer({ write: (text) => void (stdout += text) }, setting),
    {
      stderr: {
        write: (text) => void (stderr += text),
        isTTY: setting.isTTY === true,
        columns: 30,
      },
      stopSignal: () => new Promise((resolve) => (interrupt = resolve)),
    },
    clock,
  );
  return { exitCode, stdout, stderr, requests };
}

const done = at({ phase: 'done' });

describe('kiwi reshard', () => {
  it('shows the progress and the time left, the new shares, and what to do next', async () => {
    const steps = [answer({}), at({ phase: 'preparing' }), at({}), at({ left_ms: 11_000 }), done];
    const { exitCode, stdout, stderr, requests } = await run('2', steps, {
      force: true,
      isUnbalanced: true,
    });
    expect(requests[0]).toBe(
      '1 POST {"shards":2,"dry_run":false,"force":true,"allow_pause":false,"allow_divided":false}',
    );
    expect(stderr.split('\n')).toEqual([
      'The change from 1 to 2 shards moves 8192 slots with 500 keys (1.0 MiB).',
      'Preparing the shards',
      '25 %, about 12 s left: moved 2048 of 8192 slots, 6144 keys (0.8 MiB) to go',
      '',
    ]);
    expect(stdout).toMatch(
      /is complete[^]*^1 +8192 +1.0 MiB +slots 8192-16383$[^]*kiwi rebalance/m,
    );
    expect([exitCode, stdout.includes('cluster.shards')]).toEqual([0, false]);
  });

  it('rewrites one line of a terminal, and keeps why the change waits', async () => {
    const waits = at({ waiting: 'shard 1 has no leader' });
    const { stderr } = await run(undefined, [at({}), waits, waits, done], { isTTY: true });
    const line = '25 %, about 12 s left: moved ';
    expect(stderr.split('\r\x1b[K').slice(1)).toEqual([
      line,
      'The change waits: shard 1 has no leader\n',
      line,
      line,
      '',
    ]);
  });

  it('advises fewer processes only when the empty shards are retired', async () => {
    const shrinks = { from: 2, to: 1 };
    const steps = [
      answer(shrinks),
      at({ ...shrinks, phase: 'retiring' }),
      at({ ...shrinks, phase: 'done' }),
    ];
    const { exitCode, stdout, requests } = await run('1', steps);
    expect([exitCode, requests.length]).toEqual([0, 3]);
    expect(stdout).toContain('set cluster.shards to 1');
  });

  it.each(['planned', 'refused'] as const)(
    'ends with 1 if a plan that is %s has refusals',
    async (state) => {
      const step = answer({
        state,
        counted_for_ms: 60_000,
        mixed_calls: [{ database: 1, command: 'brpop', refused: 7, divided: 0 }],
        refusals: [
          { code: 'mixed_calls', message: 'Pin database 1.' },
          { code: 'room', message: 'Add memory.' },
        ],
      });
      const { exitCode, stdout, requests } = await run('2', [step], {
        dryRun: state === 'planned',
      });
      expect([exitCode, requests.length]).toEqual([1, 1]);
      expect(stdout).toMatch(/^1 +BRPOP +7 +0$[^]*refused.*\n- Pin database 1.\n- Add memory.\n$/m);
    },
  );

  it.each([
    [7_000, /In the last 4 min.*\nOne node has counted for only 7 s/],
    [239_000, /In the last 4 min.*\n\nNothing stands/],
  ])('states the period of the counts, which a node has kept for %i ms', async (ms, text) => {
    const step = answer({ state: 'planned', counted_for_ms: 240_000, all_counted_for_ms: ms });
    expect((await run('2', [step], { dryRun: true })).stdout).toMatch(text);
  });

  it('names the longest pause, and passes on --allow-divided', async () => {
    const step = answer({ state: 'planned', longest_pause_ms: 2_700 });
    const { stdout, requests } = await run('2', [step], { dryRun: true, allowDivided: true });
    expect(requests[0]).toContain('"allow_divided":true');
    expect(stdout).toMatch(/longest pause .* 2.7 s/);
  });

  it('prints one object for programs', async () => {
    const { stdout } = await run('2', [answer({}), at({}), done], { json: true });
    expect(JSON.parse(stdout)).toMatchObject({ change: { phase: 'done' } });
  });

  it('goes on at another machine, and through an election', async () => {
    const steps = [answer({}), at({}), 'dies', error(503, 'No leader.'), done] as const;
    const { exitCode, stderr, requests } = await run('2', steps);
    expect([exitCode, requests.at(-1)]).toEqual([0, '2 GET']);
    expect(stderr).toContain('Continuing at');
  });

  it('does not call a lost request a failure', async () => {
    await expect(run('2', [])).rejects.toMatchObject({
      name: 'UnreachableError',
      message: expect.stringContaining('The change may have begun.'),
    });
  });

  it('says that the change goes on when it is interrupted', async () => {
    const { exitCode, stdout } = await run('2', [answer({}), at({}), 'interrupt']);
    expect([exitCode, stdout]).toEqual([3, expect.stringContaining('The change goes on.')]);
    expect((await run('2', ['interrupt'])).stdout).toContain('shows whether a change is running');
  });

  it('succeeds in stopping a change, which fails for whoever waits for it', async () => {
    const steps = [at({ phase: 'stopping' }), at({ phase: 'stopped' })];
    const stopping = await run(undefined, steps, { stop: true });
    expect(stopping).toMatchObject({ exitCode: 0, requests: ['1 DELETE', '1 GET'] });
    expect(stopping.stdout).toContain(
      '"kiwi reshard 2" completes it, and "kiwi reshard 1" goes back.',
    );
    expect((await run('2', [answer({}), ...steps])).exitCode).toBe(1);
  });

  it('fails if another number has replaced its own', async () => {
    const { exitCode, stderr } = await run('2', [
      answer({}),
      at({}),
      at({ id: 2, to: 3, phase: 'done' }),
    ]);
    expect([exitCode, stderr]).toEqual([1, expect.stringContaining('another change, from 1 to 3')]);
  });

  it('passes on the errors of the first machine', async () => {
    await expect(run('2', [error(404, 'Nothing.')])).rejects.toThrow('Nothing.');
    await expect(run('2', [error(409, 'Another runs.')])).rejects.toThrow('Another runs.');
  });

  it.each([
    ...['0', '257', '2.5', '1e1', 'four', ''].map((one) => [[one], 'from 1 to 256'] as const),
    [['--dry-run'], 'Name the new number'],
    [['2', '--stop'], '--stop takes no number'],
  ] as const)('refuses %j before it asks a node', async (argv, message) => {
    const { exitCode, stderr } = await runKiwi(['reshard', ...argv, '--address', 'ftp://none']);
    expect([exitCode, stderr]).toEqual([1, expect.stringContaining(message)]);
  });
});
