import type { CheckpointPage } from '../segments/page-scanner.ts';
import type { CheckpointStorage } from '../checkpoint-storage.ts';
import type { ReceivedCheckpoint, ReceiveOptions } from '../transfer/checkpoint-receiver.ts';

/** A checkpoint as plain text, for comparison. */
export interface CheckpointContent {
  readonly meta: string;
  readonly header: string;
  readonly pages: Readonly<Record<string, string>>;
}

/** Null when there is no checkpoint. */
export async function contentOf(storage: CheckpointStorage): Promise<CheckpointContent | null> {
  const pages = await pagesOf(storage.pages());
  const { current } = storage;
  if (current === null) return null;
  return { meta: text(current.meta), header: text(current.header), pages };
}

/** @throws Error if a page occurs twice */
export async function pagesOf(
  batches: AsyncIterable<readonly CheckpointPage[]>,
): Promise<Readonly<Record<string, string>>> {
  const pages: Record<string, string> = {};
  for await (const batch of batches) {
    for (const { key, data } of batch) {
      if (key in pages) throw new Error(`page ${key} came twice`);
      pages[key] = text(data);
    }
  }
  return Object.fromEntries(Object.entries(pages).sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** The changes of a checkpoint. Null drops a page. */
export async function writeCheckpoint(
  storage: CheckpointStorage,
  meta: string,
  changes: Readonly<Record<string, string | null>>,
): Promise<void> {
  const writer = await storage.begin();
  try {
    for (const [key, value] of Object.entries(changes)) {
      if (value === null) writer.drop(key);
      else await writer.put(key, Buffer.from(value, 'latin1'));
    }
  } catch (error) {
    await writer.abort();
    throw error;
  }
  await writer.commit(Buffer.from(meta), Buffer.from(`header of ${meta}`));
}

function text(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('latin1');
}

/** Sends the current checkpoint of one storage to another, and does not commit it there. */
export async function send(
  from: CheckpointStorage,
  to: CheckpointStorage,
  options?: ReceiveOptions,
): Promise<ReceivedCheckpoint> {
  const reader = from.read();
  const receiver = await to.receive(options);
  for (let chunk = await reader?.next(777); chunk; chunk = await reader?.next(777)) {
    await receiver.write(chunk);
  }
  await reader?.close();
  return receiver.finish();
}
