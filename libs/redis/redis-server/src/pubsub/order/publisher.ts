import { decodePositions, encodePositions, routesMax } from './stamp.ts';

/** How far the messages of one connection have got on each route; see `Stamp`. */
export class Publisher {
  /** Increases with each change. It is 0 until the connection begins to publish. */
  version = 0;
  readonly #createLabelRoute: () => string;
  /** The route of the last message. Most connections never use another one. */
  #route = '';
  #position = 0;
  #others: Map<string, number> | null = null;
  /** It is null until somebody needs it. */
  #encodedOthers: string | null = '';
  #labelRoute = '';
  #labelPosition = 1;

  constructor(createLabelRoute: () => string) {
    this.#createLabelRoute = createLabelRoute;
  }

  /** The `Stamp.label` of the next command. A connection that has never published has none. */
  get label(): string {
    if (this.version === 0) return '';
    this.#labelRoute ||= this.#createLabelRoute();
    return `${this.#labelRoute}:${this.#labelPosition}`;
  }

  /** Notes a message of the connection. Returns false if that changes nothing. */
  published(route: string, position: number): boolean {
    if (route !== this.#route) this.#changeTo(route);
    if (position <= this.#position) return false;
    this.#position = position;
    this.version++;
    return true;
  }

  /** Notes the messages at these encoded positions. */
  adopt(positions: string): void {
    for (const [route, position] of decodePositions(positions)) this.published(route, position);
  }

  /** A command may still publish, at a position that nobody knows. Later ones must not wait. */
  outcomeUnknown(): void {
    if (this.#labelRoute !== '') this.published(this.#labelRoute, this.#labelPosition++);
  }

  /** What the next message on this route must wait for, as a `Stamp.after`. */
  before(route: string): string {
    if (route === this.#route || this.#route === '') {
      return (this.#encodedOthers ??= encodePositions(this.#others ?? []));
    }
    const others = [...(this.#others ?? [])].filter(([other]) => other !== route);
    return encodePositions([...others, [this.#route, this.#position]]);
  }

  #changeTo(route: string): void {
    if (this.#route !== '') {
      const others = (this.#others ??= new Map<string, number>());
      others.set(this.#route, this.#position);
      this.#position = others.get(route) ?? 0;
      others.delete(route);
      if (others.size > routesMax / 2) others.delete(others.keys().next().value as string);
      this.#encodedOthers = null;
    }
    this.#route = route;
  }
}
