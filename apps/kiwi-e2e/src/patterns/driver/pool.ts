/** The connections of one load, or objects of a library that each use one of them. */
export class Pool<Client> {
  readonly clients: readonly Client[];
  readonly #depth: number;

  constructor(clients: readonly Client[], depth: number) {
    this.clients = clients;
    this.#depth = depth;
  }

  get first(): Client {
    return this.clients[0] as Client;
  }

  map<Other>(wrap: (client: Client, index: number) => Other): Pool<Other> {
    return new Pool(this.clients.map(wrap), this.#depth);
  }

  /** Runs `count` tasks, as many at a time as the load allows. They start in their order. */
  async run<T>(count: number, task: (client: Client, index: number) => Promise<T>): Promise<T[]> {
    const results: T[] = [];
    let next = 0;
    const work = async (_: unknown, lane: number): Promise<void> => {
      const client = this.clients[lane % this.clients.length] as Client;
      while (next < count) {
        const index = next++;
        results[index] = await task(client, index);
      }
    };
    const lanes = Math.min(count, this.clients.length * this.#depth);
    await Promise.all(Array.from({ length: lanes }, work));
    return results;
  }
}

export const countOf = <T>(items: readonly T[], matches: (item: T, i: number) => boolean): number =>
  items.filter(matches).length;
