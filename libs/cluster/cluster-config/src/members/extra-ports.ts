import type { Configuration } from '../configuration.ts';

/** A further port for one kind of Redis client. With shards, it is the first of a range. */
export interface ExtraPort {
  /** 0 = none. */
  readonly port: number;
  /** Whether it follows from the main port, because nobody has set it. */
  readonly isAutomatic: boolean;
}

/** Systems give the ports from here on to outgoing connections. */
const firstEphemeralPort = 32_768;
const portMax = 65_535;

/** A machine cannot start without this port, so it stays clear of the ephemeral ones if it can. */
export function automaticClusterPort(mainPort: number, shards: number): number {
  return mainPort + (mainPort + 10_000 + shards <= firstEphemeralPort ? 10_000 : -10_000);
}

export function automaticReplicaPort(mainPort: number, shards: number): number {
  return mainPort + (mainPort + 20_000 + shards - 1 <= portMax ? 20_000 : -20_000);
}

/** Keeps only the extra ports that somebody has asked for. */
export function withoutAutomaticPorts(configuration: Configuration): Configuration {
  const { server } = configuration;
  const asked = (one: ExtraPort): ExtraPort => (one.isAutomatic ? { ...one, port: 0 } : one);
  const [clusterPort, replicaPort] = [asked(server.clusterPort), asked(server.replicaPort)];
  return { ...configuration, server: { ...server, clusterPort, replicaPort } };
}
