/** Prints what a program would otherwise never learn. */
export function warn(nodeId: string, text: string): void {
  process.emitWarning(`node ${nodeId}: ${text}`, 'RaftWarning');
}
