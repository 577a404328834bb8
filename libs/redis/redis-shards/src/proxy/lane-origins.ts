import type { Origin } from '@kiwi/redis-server';

/** Answered calls are dropped in groups of at least this size. */
const answeredMax = 1024;

/** Which client has sent each call in flight of a shared lane. It is seldom asked. */
export class LaneOrigins {
  /** The client of the next calls. */
  present: Origin = { address: '', name: '' };
  private readonly calls: (readonly string[])[] = [];
  private readonly origins: Origin[] = [];
  private readonly left = new WeakSet<Origin>();

  /** @param pending the number of earlier calls without a reply */
  add(args: readonly string[], pending: number): void {
    if (this.calls.length > pending + answeredMax) this.keep(pending);
    this.calls.push(args);
    this.origins.push(this.present);
  }

  /** Forgets all but the newest calls. */
  keep(count: number): void {
    const dropped = this.calls.length - count;
    if (dropped <= 0) return;
    this.calls.splice(0, dropped);
    this.origins.splice(0, dropped);
  }

  /** The client of the next calls has left. A later one may get the same address. */
  presentLeft(): void {
    const { present, origins, left } = this;
    left.add(present);
    for (const origin of origins) if (origin.address === present.address) left.add(origin);
  }

  hasLeft(args: readonly string[]): boolean {
    return this.left.has(this.of(args));
  }

  of(args: readonly string[]): Origin {
    return this.origins[this.calls.lastIndexOf(args)] ?? this.present;
  }
}
