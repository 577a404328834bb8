/** A message to subscribers. */
export interface Publication {
  readonly isSharded: boolean;
  readonly channel: string;
  readonly message: string;
}
