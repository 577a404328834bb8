/** Counts the JSON documents and Bloom filters of a file, which only some servers can load. */
export class ModuleKeys {
  count = 0;
  /** The name of one of them. */
  example = '';

  add(key: string): void {
    if (this.count++ === 0) this.example = key;
  }
}
