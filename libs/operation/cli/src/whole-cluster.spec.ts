import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from '@jest/globals';
import { inSoak } from '@kiwi/test-needs';
import { runKiwi } from './testing/run-kiwi.ts';

/** What a node answers by path. A silent one accepts connections and never answers. */
type Answers = Readonly<Record<string, unknown>> | 'silent';

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) {
    server.close();
    server.closeAllConnections();
  }
});

async function listen(answersOf: () => Answers, delayMs = 0): Promise<string> {
  const server = createServer((request, response) => {
    const answers = answersOf();
    if (answers === 'silent') return;
    const body = answers[request.url ?? ''];
    setTimeout(() => response.end(typeof body === 'string' ? body : JSON.stringify(body)), delayMs);
  });
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

interface NodeState {
  readonly isSilent?: boolean;
  readonly delayMs?: number;
  readonly version?: string;
  readonly lag?: number;
  readonly metrics?: Readonly<Record<string, number>>;
}

/** Starts a node for each state. The first one leads. Returns their addresses. */
async function startCluster(states: readonly NodeState[]): Promise<readonly string[]> {
  const addresses: string[] = [];
  for (const [i, { isSilent, delayMs, version = '1.0.0', metrics = {} }] of states.entries()) {
    const answers = (): Answers => ({
      '/cluster/status': {
        node_id: i + 1,
        address: addresses[i],
        version,
        mode: 'cluster',
        role: i === 0 ? 'leader' : 'follower',
        term: 1,
        leader_id: 1,
        last_index: 50_000,
        members: states.map((state, k) => ({
          node_id: k + 1,
          address: addresses[k],
          role: 'voter',
          health: state.isSilent ? 'failed' : 'healthy',
          match_index: 50_000 - (state.lag ?? 0),
        })),
      },
      '/readyz': { status: 'ready' },
      '/metrics': Object.entries({ kiwi_raft_term: 1, ...metrics })
        .map(([name, value]) => `${name} ${value}\n`)
        .join(''),
    });
    addresses.push(await listen(() => (isSilent ? 'silent' : answers()), delayMs));
  }
  return addresses;
}

async function kiwi(...argv: string[]): Promise<{ exitCode: number; stdout: string }> {
  const { exitCode, stdout, stderr } = await runKiwi(argv);
  return { exitCode, stdout: stdout + stderr };
}

describe('a whole cluster', () => {
  it('shows its status although a member is dead, in the soak within a second', async () => {
    const [address = ''] = await startCluster([{}, {}, {}, {}, { isSilent: true }]);
    const durations: number[] = [];
    // A busy machine may interrupt one attempt.
    while (durations.length < inSoak(3, 1) && durations.every((ms) => ms >= 1000)) {
      const startedMs = performance.now();
      const { stdout } = await kiwi('status', '--address', address);
      durations.push(performance.now() - startedMs);
      expect(stdout).toMatch(/5 members, 4 answering; leader 1/);
      expect(stdout).toMatch(/^5 .* voter +no answer/m);
    }
    if (inSoak(true, false)) expect(Math.min(...durations)).toBeLessThan(1000);
  });

  it('waits for a healthy member that answers slowly', async () => {
    const [address = ''] = await startCluster([{}, {}, { delayMs: 1000 }]);
    expect((await kiwi('status', '--address', address)).stdout).toMatch(/3 members, 3 answering/);
  });

  it('has many faults, and the doctor names each', async () => {
    const [address = ''] = await startCluster([
      { metrics: { kiwi_open_to_clients: 1 } },
      {
        version: '0.9.0',
        lag: 30_000,
        metrics: { kiwi_disk_used_bytes: 97, kiwi_disk_bytes: 100, kiwi_clock_offset_seconds: 2 },
      },
      {
        metrics: {
          kiwi_keyspace_bytes: 95,
          kiwi_keyspace_max_bytes: 100,
          kiwi_certificate_expiry_timestamp_seconds: Date.now() / 1000 + 86_400,
        },
      },
      { isSilent: true },
    ]);
    const { exitCode, stdout } = await kiwi('doctor', '--address', address);
    expect(exitCode).toBe(1);
    for (const fault of [
      /CRITICAL: Member 1 can be used from the network without a password/,
      /4 voters, an even number/,
      /different releases: 0\.9\.0, 1\.0\.0/,
      /Member 2 .* a clock that differs by 2\.0 s/,
      /Member 2 .* is 30000 log entries behind/,
      /Member 2 .* a disk that is 97 % full/,
      /Member 3 .* 95 % of the memory/,
      /certificate of member 3 .* expires on/,
      /Member 4 .* is unreachable\./,
      /There is no backup/,
    ]) {
      expect(stdout).toMatch(fault);
    }
  });

  it('has lost its majority, which comes first', async () => {
    const [address = ''] = await startCluster([{}, { isSilent: true }, { isSilent: true }]);
    const { stdout } = await kiwi('doctor', '--address', address);
    expect(stdout).toMatch(/^CRITICAL: Only 1 of 3 voters can be reached, and a quorum needs 2/);
  });

  it('is found by the configuration of a node that is down', async () => {
    const addresses = await startCluster([{}, {}, { isSilent: true }]);
    const members = addresses.map((address, i) => `"${i + 1}:${address}"`).join(', ');
    const text = `[cluster]\nenabled = true\nnode_id = 3\nmembers = [${members}]`;
    const folder = await mkdtemp(join(tmpdir(), 'kiwi-cli-'));
    await writeFile(join(folder, 'kiwi.toml'), text);
    const { exitCode, stdout } = await kiwi('members', '--config', join(folder, 'kiwi.toml'));
    await rm(folder, { recursive: true });
    expect([exitCode, stdout]).toEqual([0, expect.stringMatching(/^1 .* leader +yes/m)]);
  });
});
