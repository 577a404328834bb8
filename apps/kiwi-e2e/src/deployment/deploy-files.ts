import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** The path of a file in `deploy/`. */
export function deployPath(file: string): string {
  return fileURLToPath(new URL(`../../../../deploy/${file}`, import.meta.url));
}

export function readDeployFile(file: string): string {
  return readFileSync(deployPath(file), 'utf8');
}

/** The variables that the image sets. */
export function imageVariables(): Record<string, string> {
  const lines = readDeployFile('container/Containerfile').match(/(?<=^ENV ).*/gm) ?? [];
  return Object.fromEntries(lines.flatMap((line) => line.split(' ')).map((one) => one.split('=')));
}
