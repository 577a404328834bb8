/**
 * JSON with sorted keys, so that equal values have equal texts.
 * @throws TypeError for a map, an error or the like, whose content JSON would silently drop
 */
export function canonicalJson(value: unknown): string {
  return JSON.stringify(value ?? null, (_key, part: unknown) => {
    if (typeof part !== 'object' || part === null || Array.isArray(part)) return part;
    const kind = Object.prototype.toString.call(part);
    if (kind !== '[object Object]') throw new TypeError(`A recording cannot hold ${kind}.`);
    return Object.fromEntries(Object.entries(part).sort(([a], [b]) => (a < b ? -1 : 1)));
  });
}
