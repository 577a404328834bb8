import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { serverSurface } from './server-surface.ts';

const fileName = 'surface.txt';

/** What this build's server offers to clients and operators, one name in each line. */
export async function presentSurface(): Promise<ReadonlySet<string>> {
  return new Set((await serverSurface()).toSorted());
}

export function readSurface(record: string): readonly string[] {
  return readFileSync(join(record, fileName), 'utf8').trimEnd().split('\n');
}

export async function recordSurface(record: string): Promise<void> {
  writeFileSync(join(record, fileName), `${[...(await presentSurface())].join('\n')}\n`);
}
