export { NameResolver } from './name-resolver.ts';
export type { NameService, NameTrouble, ServiceTarget } from './name-resolver.ts';
export { addressInHost, nameOfHost, pinnedHost } from './pinned-host.ts';
export { dialError, dialOptions, systemNames } from './system-names.ts';
