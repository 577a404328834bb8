import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ask, KiwiCluster, runKiwi } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { repositoryFiles, root } from '../docs/repository-files.ts';

/** The flags, settings, gRPC methods, Redis commands, routes and metrics of the program. */
export async function serverSurface(): Promise<string[]> {
  const lines = [...(await flags()), ...(await settings()), ...grpcMethods()];
  const cluster = await KiwiCluster.start(1);
  try {
    return [...lines, ...(await overResp(cluster.node(0))), ...(await overHttp(cluster.node(0)))];
  } finally {
    await cluster.destroy();
  }
}

async function outputOf(...args: readonly string[]): Promise<string> {
  const { code, output } = await runKiwi(...args);
  if (code !== 0) throw new Error(`kiwi ${args.join(' ')} failed:\n${output}`);
  return output;
}

async function flags(): Promise<string[]> {
  const flagsIn = (help: string): string[] => help.match(/--[a-z][a-z0-9-]+/g) ?? [];
  const help = await outputOf('--help');
  const lines = flagsIn(help).map((flag) => `flag ${flag}`);
  const [commandList = ''] = help.split('\nUsage:');
  for (const command of commandList.match(/(?<=^ {2})[a-z]+/gm) ?? []) {
    lines.push(`program ${command}`);
    // The help of `serve` is the one above.
    if (command === 'serve') continue;
    const own = flagsIn(await outputOf(command, '--help'));
    lines.push(...own.map((flag) => `flag ${command} ${flag}`));
  }
  return lines;
}

async function settings(): Promise<string[]> {
  return (await outputOf('--sample-config')).split(/^(?=\[)/m).flatMap((text) => {
    const [section = ''] = /(?<=^\[)[a-z_]+/.exec(text) ?? [];
    const keys = text.match(/(?<=^#? ?)[a-z][a-z0-9_]*(?= = )/gm) ?? [];
    return keys.map((key) => `setting ${section}.${key}`);
  });
}

function grpcMethods(): string[] {
  return repositoryFiles('proto').flatMap((file) => {
    const text = readFileSync(join(root, file), 'utf8');
    const [, name] = /^package (\S+);/m.exec(text) ?? [];
    return [...text.matchAll(/^service (\w+)(.*?)^\}/gms)].flatMap(([, service, body = '']) =>
      [...body.matchAll(/^\s*rpc (\w+)/gm)].map(([, method]) => `rpc ${name}.${service}/${method}`),
    );
  });
}

async function overResp(node: KiwiProcess): Promise<string[]> {
  const commands = (await ask(node, 'COMMAND', 'LIST')) as readonly string[];
  const pairs = (await ask(node, 'CONFIG', 'GET', '*')) as readonly string[];
  return [
    ...commands.map((command) => `command ${command}`),
    ...pairs.filter((_, i) => i % 2 === 0).map((parameter) => `parameter ${parameter}`),
  ];
}

interface Index {
  readonly routes: readonly { readonly method: string; readonly path: string }[];
}

async function overHttp({ port }: KiwiProcess): Promise<string[]> {
  const url = `http://127.0.0.1:${port}`;
  const get = async (path: string): Promise<string> => (await fetch(url + path)).text();
  const lines: string[] = [];
  for (const { method, path } of (JSON.parse(await get('/')) as Index).routes) {
    const response = await fetch(url + path, { method });
    await response.body?.cancel();
    if (![404, 405].includes(response.status)) lines.push(`route ${method} ${path}`);
  }
  const status = JSON.parse(await get('/cluster/status')) as object;
  const [member = {}] = JSON.parse(await get('/cluster/members')) as readonly object[];
  const metrics = (await get('/metrics')).match(/(?<=^# TYPE )kiwi_\S+/gm) ?? [];
  return [
    ...lines,
    ...Object.keys(status).map((key) => `route GET /cluster/status .${key}`),
    ...Object.keys(member).map((key) => `route GET /cluster/members [].${key}`),
    ...metrics.map((metric) => `metric ${metric}`),
  ];
}
