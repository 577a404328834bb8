/** Parses the value of the option `--name`. */
export function wholeNumber(name: string, text: string): number {
  const value = Number(text);
  if (!/^\d+$/.test(text) || !Number.isSafeInteger(value)) {
    throw new RangeError(`--${name} must be a whole number, not "${text}"`);
  }
  return value;
}

/** The arguments of this program. Nx may pass on the separator. */
export function programArguments(): string[] {
  return process.argv.slice(2).filter((argument) => argument !== '--');
}

/** Ends the program at a signal. Otherwise it would skip its `exit` listeners. */
export function exitAtSignals(cleanUp: () => unknown = () => undefined): void {
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.on(signal, () => void Promise.resolve(cleanUp()).then(() => process.exit(130)));
  }
}

/** The last line of a test, such as `kills=3 lost=0`. */
export function describeCounts(counts: object): string {
  return Object.entries(counts)
    .map((pair) => pair.join('='))
    .join(' ');
}
