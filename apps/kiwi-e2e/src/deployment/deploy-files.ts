import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** The path of a file in `deploy/`. */
export function deployPath(file: string): string {
  return fileURLToPath(new URL(`../../../../deploy/${file}`, import.meta.url));
}

export function readDeployFile(file: string): string {
  return readFileSync(deployPath(file), 'utf8');
}
