/** The name and all arguments of an index, with the fields that FT.ALTER has added. */
export const definitionBytesMax = 128 * 1024;
export const fieldsMax = 1024;
export const prefixesMax = 256;
export const stopWordsMax = 1024;
export const dimensionsMax = 32_768;
/** The weight of a field, or of a clause in a query. */
export const weightMax = 1_000_000;

/** The TEXT and TAG fields of one document together. It is split without a pause. */
export const documentBytesMax = 4 * 1024 * 1024;
/** The tags, numbers, places or texts in one field of a document. */
export const fieldValuesMax = 65_536;
/** The numbers of all vectors in one field of a JSON document. */
export const vectorNumbersMax = 1024 * 1024;

/** The text of a query, with each use of a parameter. */
export const queryBytesMax = 1024 * 1024;
/** Parentheses, negations and fields within each other. */
export const queryNestingMax = 128;
export const queryClausesMax = 10_000;
/** The tags between one pair of braces. */
export const queryTagsMax = 65_536;
/** The prefixes, suffixes, infixes, wildcards and fuzzy words in a query. */
export const queryPatternsMax = 256;
export const patternBytesMax = 512;

/** The words and tags that all patterns of a query may match together, in all shards. */
export const expandedTermsMax = 20_000;

/** The tags in a reply of FT.TAGVALS. */
export const tagValuesMax = 1_000_000;

/** SORTBY compares this many bytes of a text. */
export const sortedBytesMax = 4096;
