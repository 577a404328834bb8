import type {
  ServerDuplexStream,
  ServiceDefinition,
  UntypedServiceImplementation,
} from '@grpc/grpc-js';
import { ReflectionService } from '@grpc/reflection';
import type { GrpcEndpoint } from '../network/grpc-network.ts';
import { describeServices, serviceNameOf } from './file-descriptors.ts';

type Handler = (stream: ServerDuplexStream<unknown, unknown>) => void;
type Version = readonly [ServiceDefinition, UntypedServiceImplementation];

/**
 * Adds all versions of the reflection service. It describes the services at the first request,
 * because that would take a tenth of a node's start.
 */
export function addReflection(server: GrpcEndpoint, listed: readonly ServiceDefinition[]): void {
  let described: readonly Version[] | undefined;
  for (const [i, [definition]] of versionsOf(new ReflectionService({})).entries()) {
    const answer: Handler = (stream) => {
      const services = listed.map(serviceNameOf);
      described ??= versionsOf(new ReflectionService(describeServices(listed), { services }));
      const [, implementation] = described[i] as Version;
      (implementation['ServerReflectionInfo'] as Handler)(stream);
    };
    server.addService(definition, { ServerReflectionInfo: answer });
  }
}

function versionsOf(reflection: ReflectionService): Version[] {
  const versions: Version[] = [];
  reflection.addToServer({ addService: (...version) => void versions.push(version) });
  return versions;
}
