import { documentBytesMax, fieldValuesMax } from '../limits.ts';

/** Says why a value cannot be indexed. It is thrown, and has no stack trace. */
export class Fault {
  readonly reason: string;

  constructor(reason: string) {
    this.reason = reason;
  }
}

export const tooManyValues = new Fault(`it has more than ${fieldValuesMax} values`);
export const tooLarge = new Fault(`the document has more than ${documentBytesMax} bytes to index`);
