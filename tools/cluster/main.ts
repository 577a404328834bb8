// Runs three (or more) local nodes in one terminal: npm run cluster. See options.ts for the
// options.
import { rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { reportFailure } from '../common/errors.ts';
import { build } from './build.ts';
import { createCertificates, tlsFlags } from './certificates.ts';
import { help, parseOptions } from './options.ts';
import { colourful, say, showOutput } from './prefixed-output.ts';

/** Time for a node to stop gracefully. */
const graceMs = 10_000;

async function main() {
  const options = parseOptions(process.argv.slice(2));
  if (options.help) {
    process.stdout.write(help);
    return;
  }
  build();
  if (options.clean) {
    // Remove only the nodes' folders, because --data-dir may contain other files.
    for (let id = 1; id <= 9; id += 1) {
      rmSync(join(options.dataDirectory, `node-${id}`), { recursive: true, force: true });
    }
  }
  await run(options);
}

async function run({ nodes, basePort, nodeFlags, ...options }: ReturnType<typeof parseOptions>) {
  const { DetachedServer, kiwiCommand, memberFlags } = await import('@kiwi/test-cluster');
  const { watchLeader } = await import('./leader-watch.ts');
  const dataDirectory = resolve(options.dataDirectory);
  const ports = Array.from({ length: nodes }, (_, i) => basePort + i);
  const variables = colourful ? { ...process.env, FORCE_COLOR: '1' } : process.env;
  const tls = options.tls ? createCertificates(join(dataDirectory, 'tls')) : null;
  let stopping = false;

  const children = ports.map((port, i) => {
    const id = i + 1;
    const encryption = tls === null ? [] : tlsFlags(tls);
    const flags = [...memberFlags(id, ports, dataDirectory), ...encryption, ...nodeFlags];
    const command = kiwiCommand(flags, { variables });
    const child = new DetachedServer(port, command);
    showOutput(child, id);
    child.launch();
    void child.exited().then((code) => {
      if (stopping) return;
      say(
        `node ${id} died (${child.endedBy ?? `exit code ${code}`}); start it again in another terminal:`,
      );
      say(`  ${['node', ...command.args].map(quoted).join(' ')}`);
      if (!children.some(({ running }) => running)) {
        say('All nodes have stopped.');
        unwatch();
        process.exitCode = 1;
      }
    });
    return child;
  });

  say(`${nodes} nodes on ports ${ports.join(', ')}, data in ${dataDirectory}; Ctrl-C stops them.`);
  if (tls !== null) {
    const [port] = ports;
    say('The nodes also speak TLS, and use it among themselves:');
    say(`  redis-cli --tls --cacert ${quoted(tls.ca)} -p ${port}`);
    say(`  curl --cacert ${quoted(tls.ca)} https://localhost:${port}/cluster/status`);
    say(`  grpcurl -cacert ${quoted(tls.ca)} localhost:${port} list`);
  }
  const unwatch = watchLeader(ports, 250, (leader) => {
    if (leader === null) say('There is no leader at the moment.');
    else
      say(
        `Node ${leader.node_id} leads in term ${leader.term}: redis-cli -p ${ports[leader.node_id - 1]}`,
      );
  });

  const stop = async () => {
    if (stopping) {
      // A second request kills the nodes at once.
      for (const child of children) void child.kill();
      return;
    }
    stopping = true;
    unwatch();
    say('Stopping.');
    await Promise.all(children.map((child) => child.stop(graceMs)));
  };
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, stop);
  // The output is closed (a closed terminal, `| head`).
  process.stdout.on('error', stop);
}

function quoted(word: string) {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}

await main().catch(reportFailure);
