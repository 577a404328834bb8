/**
 * Snapshots and LevelDB hold the same rows. The first letter of a key says what the row is, and the
 * letters sort in the order in which the rows are needed.
 */
export type Row = readonly [key: string, value: Uint8Array];
export type Rows = Iterable<Row> | AsyncIterable<Row>;
/** New values by key. Null deletes a row. */
export type Changes = Map<string, Uint8Array | null>;

export const rowKey = { progress: 'p', receipt: 'r', state: 's', table: 't' } as const;

const lengthsBytes = 8;

export async function* encodeRows(...parts: readonly Rows[]): AsyncGenerator<Uint8Array> {
  for (const rows of parts) {
    for await (const [key, value] of rows) {
      const head = Buffer.allocUnsafe(lengthsBytes + Buffer.byteLength(key));
      head.writeUInt32BE(head.write(key, lengthsBytes), 0);
      head.writeUInt32BE(value.length, 4);
      yield Buffer.concat([head, value]);
    }
  }
}

export async function* decodeRows(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Row> {
  let held: Buffer[] = [];
  let heldBytes = 0;
  let neededBytes = lengthsBytes;
  for await (const piece of pieces) {
    held.push(Buffer.from(piece));
    heldBytes += piece.length;
    if (heldBytes < neededBytes) continue;
    let rest = Buffer.concat(held);
    for (neededBytes = lengthsBytes; rest.length >= lengthsBytes; neededBytes = lengthsBytes) {
      const keyEnd = lengthsBytes + rest.readUInt32BE(0);
      neededBytes = keyEnd + rest.readUInt32BE(4);
      if (rest.length < neededBytes) break;
      yield [rest.toString('utf8', lengthsBytes, keyEnd), rest.subarray(keyEnd, neededBytes)];
      rest = rest.subarray(neededBytes);
    }
    held = [rest];
    heldBytes = rest.length;
  }
  if (heldBytes > 0) throw new Error('the snapshot ends within a row');
}
