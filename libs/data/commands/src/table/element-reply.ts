import type { ElementSink } from '@kiwi/datatypes';
import { writeBulkBytes, writeBulkInteger } from '@kiwi/resp-protocol';
import type { ReplySink } from '@kiwi/resp-protocol';

/** Limits a reply. It throws if there is no room for a further element. */
interface Budget {
  spendBytes(length: number): void;
}

/** Writes each element of a collection as a bulk string. */
export class ElementReply implements ElementSink {
  private readonly reply: ReplySink;
  private readonly budget: Budget | undefined;

  constructor(reply: ReplySink, budget?: Budget) {
    this.reply = reply;
    this.budget = budget;
  }

  get takesBytes(): boolean {
    return this.reply.bulkBytes !== undefined;
  }

  text(element: string): void {
    this.budget?.spendBytes(element.length);
    this.reply.bulk(element);
  }

  bytes(source: DataView, from: number, to: number): void {
    this.budget?.spendBytes(to - from);
    writeBulkBytes(this.reply, source, from, to);
  }

  integer(element: number): void {
    this.budget?.spendBytes(String(element).length);
    writeBulkInteger(this.reply, element);
  }
}
