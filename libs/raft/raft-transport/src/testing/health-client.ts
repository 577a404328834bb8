import { once } from 'node:events';
import { Client, credentials } from '@grpc/grpc-js';
import type { MethodDefinition } from '@grpc/grpc-js';
import { service } from 'grpc-health-check';

interface Request {
  readonly service: string;
}

interface Answer {
  readonly status: string;
}

type Method = MethodDefinition<Request, Answer>;

/** Queries a server's health service as a load balancer does. */
export class HealthClient {
  readonly #client: Client;

  constructor(address: string) {
    this.#client = new Client(address, credentials.createInsecure());
  }

  check(serviceName: string): Promise<string> {
    const { path, requestSerialize, responseDeserialize } = service['Check'] as unknown as Method;
    return new Promise((resolve, reject) => {
      this.#client.makeUnaryRequest(
        path,
        requestSerialize,
        responseDeserialize,
        { service: serviceName },
        (error, answer) => (answer === undefined ? reject(error) : resolve(answer.status)),
      );
    });
  }

  /** `next` waits for the next status that the server sends. */
  watch(serviceName: string): { next(): Promise<string> } {
    const { path, requestSerialize, responseDeserialize } = service['Watch'] as unknown as Method;
    const call = this.#client.makeServerStreamRequest(path, requestSerialize, responseDeserialize, {
      service: serviceName,
    });
    call.on('error', () => undefined);
    const statuses: string[] = [];
    call.on('data', ({ status }: Answer) => {
      statuses.push(status);
      call.emit('status received');
    });
    return {
      next: async () => {
        while (statuses.length === 0) await once(call, 'status received');
        return statuses.shift() as string;
      },
    };
  }

  close(): void {
    this.#client.close();
  }
}
