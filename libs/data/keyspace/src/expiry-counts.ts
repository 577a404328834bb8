/** What has expired in a database. The counts belong to the node, which may reset them. */
export class ExpiryCounts {
  keys = 0;
  fields = 0;
  /** Those of the keys that no command has found first. */
  keysInBackground = 0;
  fieldsInBackground = 0;

  reset(): void {
    this.keys = this.fields = this.keysInBackground = this.fieldsInBackground = 0;
  }
}
