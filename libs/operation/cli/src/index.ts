export type { CliEnvironment, ServeRequest } from './cli-environment.ts';
export type { Output } from './output.ts';
export { runCommand } from './program.ts';
