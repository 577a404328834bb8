/** The leader's clock when it appended an entry, in Unix ms. All entries have it at one place. */
export function entryTimeMs(data: Uint8Array): number {
  return new DataView(data.buffer, data.byteOffset, data.byteLength).getFloat64(8, true);
}
