import { SimulatedClient, withClient } from '../clients/simulated-client.ts';
import type { Stage } from '../stage/stage.ts';

const clientsPerKind = 4;
const messageBytes = 100_000;
/** The network holds up to a megabyte for each client. */
const repliesPerClient = 40;

/** Connects clients that ask for a large value many times, and read nothing. */
export async function stallReaders(stage: Stage, address: string, key: string): Promise<void> {
  for (let i = 0; i < clientsPerKind; i++) {
    const connection = await new SimulatedClient(stage, `reader-${i}`, { address }).connect();
    connection.stopReading();
    void connection.pipeline(Array.from({ length: repliesPerClient }, () => ['GET', key]));
  }
}

/** Connects subscribers that read nothing, and publishes so many bytes to them. */
export async function stallSubscribers(stage: Stage, address: string, bytes: number) {
  for (let i = 0; i < clientsPerKind; i++) {
    const subscriber = new SimulatedClient(stage, `subscriber-${i}`, { address });
    await subscriber.send(['SUBSCRIBE', 'news']);
    subscriber.connection?.stopReading();
  }
  await withClient(stage, 'publisher', { address }, async (publisher) => {
    // Equal messages would share their memory.
    for (let sent = 0; sent < bytes; sent += messageBytes)
      await publisher.send(['PUBLISH', 'news', `${stage.scheduler.now}`.padEnd(messageBytes, 'x')]);
  });
}
