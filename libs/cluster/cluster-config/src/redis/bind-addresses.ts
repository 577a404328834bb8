const allInterfaces: Readonly<Record<string, string>> = { '*': '0.0.0.0', '::*': '::' };

/** The values of `server.binding` and `server.extra_bindings`. */
export interface Bindings {
  readonly binding: string;
  readonly extra: readonly string[];
}

/**
 * Divides the list of `bind`. Redis skips an unavailable address that is marked with `-`, so the
 * first of the others becomes the main one.
 */
export function bindingsOf(addresses: readonly string[]): Bindings {
  const hosts = addresses.map((address) =>
    address.replace(/[^-].*/, (host) => allInterfaces[host] ?? host),
  );
  // `::` accepts IPv4 connections, too.
  if (hosts.join(' ') === '0.0.0.0 ::') return { binding: '::', extra: [] };
  const main = hosts.find((host) => !host.startsWith('-')) ?? hosts[0] ?? '';
  return { binding: main.replace(/^-/, ''), extra: hosts.filter((host) => host !== main) };
}
