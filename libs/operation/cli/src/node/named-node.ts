import { CliError } from '../cli-error.ts';

/** How a command line may name a node. */
export interface NodeOptions {
  readonly address?: string | undefined;
  readonly config?: string | undefined;
}

/** A node at an address, or the one that a file, if any, and the environment configure. */
export type NamedNode = { readonly address: string } | { readonly file: string | null };

export const localNode = '127.0.0.1:7379';

/**
 * The node that `--address` names, `--config`, KIWI_URL, or the variables that configure a node on
 * this machine, in this order.
 */
export function namedNode(
  { address, config }: NodeOptions,
  env: Readonly<Record<string, string | undefined>>,
): NamedNode {
  if (address !== undefined && config !== undefined) {
    throw new CliError('Both --address and --config name a node. Use one of them.');
  }
  const url = address ?? (config === undefined ? env['KIWI_URL'] : undefined);
  if (url !== undefined) return { address: url };
  const isConfigured = Object.keys(env).some((name) => name.startsWith('KIWI_'));
  if (config === undefined && !isConfigured) return { address: localNode };
  return { file: config ?? env['KIWI_CONFIG'] ?? null };
}
