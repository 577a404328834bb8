import type { Language } from '../text/languages.ts';
import { defaultStopWords } from '../text/stop-words.ts';

/** What FT.CREATE and FT.ALTER have said about an index. All strings are byte strings. */
export interface IndexDefinition {
  readonly name: string;
  readonly keyType: 'HASH' | 'JSON';
  /** Never empty. The prefix `''` stands for all keys. */
  readonly prefixes: readonly string[];
  /** The expression of FILTER, which a key must also pass to be a document. */
  readonly filter: string | null;
  /** The language of a document that names none, and of queries. */
  readonly language: Language;
  /** The field of a hash, or the JSON path, that names a document's language. */
  readonly languageField: string | null;
  /** The field of a hash, or the JSON path, that holds a document's score. */
  readonly scoreField: string | null;
  /** The default score of a document, from 0 to 1, by which its text scores are multiplied. */
  readonly score: number;
  /** The folded words of STOPWORDS, or null for the default list. */
  readonly stopWords: ReadonlySet<string> | null;
  readonly flags: ReadonlySet<IndexFlag>;
  /** It is only reported, because an index always lists its documents. */
  readonly indexAll: 'ENABLE' | 'DISABLE' | null;
  /** The synonym groups of each folded word. FT.CREATE makes none. */
  readonly synonyms: ReadonlyMap<string, readonly string[]>;
  /** In the order of the schema. FT.ALTER appends, so a field keeps its position. */
  readonly fields: readonly Field[];
}

/** The options of FT.CREATE that have no value. */
export const indexFlags = [
  'NOFIELDS',
  'NOOFFSETS',
  'NOHL',
  'MAXTEXTFIELDS',
  'SKIPINITIALSCAN',
] as const;

type IndexFlag = (typeof indexFlags)[number];

export type Field =
  | TextField
  | TagField
  | NumericField
  | GeoField
  | ShapeField
  | VectorFieldDefinition;

export type FieldType = Field['type'];

interface FieldBase {
  /** Its place in `IndexDefinition.fields` and in `Document.values`. */
  readonly position: number;
  /** The field of the hash, or the JSON path. */
  readonly identifier: string;
  /** What queries call it: the name after AS, or else the identifier. It is unique. */
  readonly name: string;
  readonly isSortable: boolean;
  /** UNF: a sortable text sorts as it is, and not folded. JSON implies it. */
  readonly isUnnormalized: boolean;
  /** False with NOINDEX. No query tree names such a field, but it can be sorted by. */
  readonly isIndexed: boolean;
  /** INDEXMISSING: `ismissing(@name)` is allowed. */
  readonly indexesMissing: boolean;
}

export interface TextField extends FieldBase {
  readonly type: 'TEXT';
  readonly weight: number;
  /** False with NOSTEM. */
  readonly isStemmed: boolean;
  /** INDEXEMPTY: an empty text has the one word `''`. */
  readonly indexesEmpty: boolean;
  /** It is only reported, because every field can be searched by suffix. */
  readonly hasSuffixTrie: boolean;
}

export interface TagField extends FieldBase {
  readonly type: 'TAG';
  /** One byte, or `''` if values are not split, which is the default for JSON. */
  readonly separator: string;
  readonly isCaseSensitive: boolean;
  /** INDEXEMPTY: `''` is a tag. */
  readonly indexesEmpty: boolean;
  readonly hasSuffixTrie: boolean;
}

interface NumericField extends FieldBase {
  readonly type: 'NUMERIC';
}

interface GeoField extends FieldBase {
  readonly type: 'GEO';
}

export const coordinateSystems = ['SPHERICAL', 'FLAT'] as const;

export interface ShapeField extends FieldBase {
  readonly type: 'GEOSHAPE';
  readonly coordinates: (typeof coordinateSystems)[number];
}

export type ElementType = 'FLOAT32' | 'FLOAT64' | 'FLOAT16' | 'BFLOAT16' | 'INT8' | 'UINT8';

export type DistanceMetric = 'COSINE' | 'IP' | 'L2';

export interface VectorFieldDefinition extends FieldBase {
  readonly type: 'VECTOR';
  /** SVS-VAMANA is served as HNSW is. */
  readonly algorithm: 'FLAT' | 'HNSW' | 'SVS-VAMANA';
  readonly elementType: ElementType;
  readonly dimensions: number;
  readonly metric: DistanceMetric;
  /** M, EF_CONSTRUCTION and their like, as far as they were given. They are only reported. */
  readonly tuning: ReadonlyMap<string, number | string>;
}

/** The field that queries call by this name. */
export function fieldNamed(definition: IndexDefinition, name: string): Field | undefined {
  return definition.fields.find((field) => field.name === name);
}

/** Whether the key has one of the prefixes of the index. */
export function coversKey(definition: IndexDefinition, key: string): boolean {
  return definition.prefixes.some((prefix) => key.startsWith(prefix));
}

/** The words that the index leaves out. */
export function stopWordsOf(definition: IndexDefinition): ReadonlySet<string> {
  return definition.stopWords ?? defaultStopWords;
}
