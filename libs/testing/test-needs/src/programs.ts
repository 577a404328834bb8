import { accessSync, constants } from 'node:fs';
import { delimiter, join } from 'node:path';

/** The programs that specs use beside Node.js. `tools/test-programs/install.sh` installs them. */
export const programs = [
  'celery',
  'chromium',
  'curl',
  'df',
  'etcd',
  'gcc',
  'go',
  'grpcurl',
  'haproxy',
  'helm',
  'java',
  'javac',
  'kube-apiserver',
  'kube-controller-manager',
  'kubectl',
  'langgraph-python',
  'minio',
  'mkfifo',
  'mvn',
  'node-arm64',
  'openssl',
  'prlimit',
  'promtool',
  'protoc',
  'ps',
  'redis-check-rdb',
  'redis-cli',
  'redis-server',
  'redis-server-7.2',
  'redis-server-8.8',
  'rq',
  'ruby',
  'sidekiq',
  'spin',
  'valkey-server-9.1',
  'weed',
] as const;

export type Program = (typeof programs)[number];

/** Returns where a program is on the PATH, or null. */
export function findProgram(program: Program): string | null {
  const folders = (process.env['PATH'] ?? '').split(delimiter);
  return folders.map((folder) => join(folder, program)).find(isExecutable) ?? null;
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
