import { anyValue, integer, message } from './json-shape.ts';

// The messages about search indexes in `proto/kiwi/shard/v1/control.proto`, which explains them.

export interface CatalogOffer {
  readonly catalog: unknown;
}

export interface CatalogVersion {
  readonly version: number;
}

export const catalogOffer = message<CatalogOffer>({ catalog: anyValue });

export const catalogVersion = message<CatalogVersion>({ version: integer });
