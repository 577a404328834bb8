export type {
  Answer,
  CursorOptions,
  Query,
  QueryKind,
  ShardContent,
  ShardResult,
} from './queries/query.ts';
