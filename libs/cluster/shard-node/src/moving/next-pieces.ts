export const pieceBytes = 160 * 1024;
/** One entry of the target takes this many pieces, or more of them within the same size. */
const piecesPerCall = 4;
const filledCallBytes = (piecesPerCall - 1) * pieceBytes;

/**
 * Takes the pieces for one call to the target of a move, in base64. Writes wait for each round
 * trip, so the calls grow while the pieces are short.
 */
export function nextPieces(pieces: Iterator<string, void>, sentCount: number) {
  const contents: string[] = [];
  let isLast = false;
  let bytes = 0;
  const countMax = () => Math.max(piecesPerCall, bytes < filledCallBytes ? sentCount / 2 : 0);
  while (!isLast && contents.length < countMax()) {
    const next = pieces.next();
    isLast = next.done === true;
    // The last piece is empty, so that a move without keys has one too.
    const piece = next.value ?? '';
    bytes += piece.length;
    contents.push(Buffer.from(piece, 'latin1').toString('base64'));
  }
  return { contents, isLast };
}
