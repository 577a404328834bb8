import type { GrpcRemoteNodes } from '@kiwi/admin-api';
import type { Configuration, ParameterRules } from '@kiwi/cluster-config';
import type { Output } from './output.ts';

/** What the commands need from the program that runs them. */
export interface CliEnvironment {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly stdout: Output;
  readonly stderr: Output;
  /** Returns the input on which a command may ask for a password. */
  stdin(): NodeJS.ReadableStream & { readonly isTTY?: boolean };
  /** Starts to listen for a request to stop, and resolves with the name of the signal. */
  stopSignal(): Promise<string>;
  /** Prepares the process for a command that holds much data. It may start the process again. */
  enlargeHeap(): void;
  /** Loads the rules for the parameters of CONFIG SET that a configuration may contain. */
  parameterRules(): Promise<ParameterRules>;
  /** Rejects as a start would for the files that a configuration names. Returns warnings. */
  checkFiles(configuration: Configuration): Promise<readonly string[]>;
  /** Connects to other nodes as a member with this configuration would. */
  remoteNodes(configuration: Configuration): Promise<Pick<GrpcRemoteNodes, 'identify'>>;
  /** Runs a node until it stops. */
  serve(request: ServeRequest): Promise<void>;
  /** Runs one shard of a machine until it stops. */
  serveShard(): Promise<void>;
}

/** The node that `kiwi serve` is to run. */
export interface ServeRequest {
  readonly configuration: Configuration;
  readonly configFile: string | null;
  /** Reads the configuration again, with the same flags. */
  reload(): Promise<Configuration>;
}
