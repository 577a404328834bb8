/**
 * Variables that Kiwi reads although they are not settings, or that users set for other programs.
 */
const otherVariables: ReadonlySet<string> = new Set([
  // The address for clients, used in examples/.
  'KIWI_URL',
  // Container images record their release in it.
  'KIWI_VERSION',
]);

/**
 * Variables that Kubernetes adds for a Service called `kiwi` or `kiwi-…`, and Docker for a linked
 * container: `KIWI_SERVICE_HOST`, `KIWI_SERVICE_PORT_REDIS`, `KIWI_PORT_7379_TCP_ADDR`,
 * `KIWI_ENV_PATH`.
 */
const injectedNames =
  /_SERVICE_HOST$|_SERVICE_PORT(_\w+)?$|_PORT_\d+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?$|_ENV_/;

/**
 * `KIWI_PORT=tcp://10.0.0.1:7379` is one of those, and looks like a setting. So does
 * `KIWI_NAME=/app/kiwi`.
 */
const injectedValues = /^(tcp|udp|sctp):\/\//;

/** Whether a variable begins with `KIWI_`, but was not set by the user for this server. */
export function isInjected(name: string, value: string): boolean {
  if (otherVariables.has(name) || injectedNames.test(name)) return true;
  if (name.endsWith('_PORT')) return injectedValues.test(value);
  return name.endsWith('_NAME') && value.startsWith('/');
}
