import type { Clients } from './clients.ts';

/** A result that the user of an application depends on, with its tolerance. */
export interface Outcome {
  readonly name: string;
  readonly value: number;
  readonly least: number;
  readonly most: number;
}

/**
 * The client code of an application. It does not know which server it has, and administers nothing.
 * Its tolerances follow from the times that it has observed, so a slow server stays within them.
 */
export type Pattern = (clients: Clients) => Promise<Outcome[]>;

export function between(name: string, value: number, least: number, most: number): Outcome {
  return { name, value, least, most };
}

export const exactly = (name: string, value: number, expected: number): Outcome =>
  between(name, value, expected, expected);

export const holds = ({ value, least, most }: Outcome): boolean => value >= least && value <= most;

export function describeOutcome({ name, value, least, most }: Outcome): string {
  return `${name}: ${value} (${least === most ? least : `${least} to ${most}`})`;
}
