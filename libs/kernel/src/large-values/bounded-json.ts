/** JSON escapes a control character as six bytes. */
const bytesPerCharacter = 6;
const bytesPerScalar = 26;
const pieceBytes = 384 * 1024;

/**
 * Whether the JSON of a value has at most this size, whatever its characters are. It reads no
 * string, and stops at the limit.
 */
export function surelyFitsJson(value: unknown, bytesMax: number): boolean {
  return bytesLeftAfter(value, bytesMax) >= 0;
}

function bytesLeftAfter(value: unknown, bytes: number): number {
  if (typeof value === 'string') return bytes - bytesPerCharacter * value.length - 3;
  if (typeof value !== 'object' || value === null) return bytes - bytesPerScalar;
  let left = bytes - 3;
  if (Array.isArray(value)) {
    for (let i = 0; i < value.length && left >= 0; i++) left = bytesLeftAfter(value[i], left);
  } else {
    for (const name of Object.keys(value))
      left = bytesLeftAfter(Reflect.get(value, name), bytesLeftAfter(name, left));
  }
  return left;
}

/**
 * Returns the JSON of plain data in UTF-8, or null if it has more than `bytesMax`. It never builds
 * the whole text, which may be longer than a string can be, or than the heap has room for.
 */
export function boundedJson(value: unknown, bytesMax: number): Buffer | null {
  const pieces: Buffer[] = [];
  let text = '';
  let bytes = 0;
  const flush = (): boolean => {
    const piece = Buffer.from(text);
    pieces.push(piece);
    text = '';
    return (bytes += piece.length) <= bytesMax;
  };
  for (const more of jsonPieces(value)) {
    text += more;
    if (text.length >= pieceBytes && !flush()) return null;
  }
  return flush() ? Buffer.concat(pieces) : null;
}

function* jsonPieces(value: unknown): Generator<string> {
  if (surelyFitsJson(value, pieceBytes)) yield JSON.stringify(value ?? null);
  else if (typeof value === 'string') {
    const step = pieceBytes / bytesPerCharacter;
    yield '"';
    for (let at = 0; at < value.length; at += step)
      yield JSON.stringify(value.slice(at, at + step)).slice(1, -1);
    yield '"';
  } else if (Array.isArray(value)) {
    for (let at = 0, end = 0; at < value.length; at = end) {
      // One call of `JSON.stringify` for many small items is several times as fast.
      let left = pieceBytes;
      while (end < value.length && (left = bytesLeftAfter(value[end], left)) >= 0) end++;
      yield at === 0 ? '[' : ',';
      if (end === at) yield* jsonPieces(value[end++]);
      else yield JSON.stringify(value.slice(at, end)).slice(1, -1);
    }
    yield ']';
  } else {
    const fields = Object.entries(value as object).filter(([, item]) => item !== undefined);
    yield '{';
    for (const [i, [name, item]] of fields.entries()) {
      yield `${i === 0 ? '' : ','}${JSON.stringify(name)}:`;
      yield* jsonPieces(item);
    }
    yield '}';
  }
}
