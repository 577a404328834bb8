/**
 * The maximum length of a string in bytes: Redis's 512 MB minus 24, because V8's strings are
 * limited to that. It is a constant rather than V8's own limit, so that all nodes agree on any
 * version.
 */
export const stringBytesMax = 2 ** 29 - 24;
