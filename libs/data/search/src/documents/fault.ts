/** Says why a value cannot be indexed. It is thrown, and has no stack trace. */
export class Fault {
  readonly reason: string;

  constructor(reason: string) {
    this.reason = reason;
  }
}

export function tooManyValues(max: number): Fault {
  return new Fault(`it has more than ${max} values`);
}
