// The tools that start a build cannot import these from @kiwi/kernel, which is not compiled yet.

export function messageOf(error: unknown) {
  return error instanceof Error ? error.message : String(error);
}

/** Prints why a program fails, with a hint for users who mistyped an option. */
export function reportFailure(error: unknown) {
  const code = error instanceof Error && 'code' in error ? String(error.code) : '';
  const hint = code.startsWith('ERR_PARSE_ARGS') ? '\n--help lists the options.' : '';
  process.stderr.write(`${messageOf(error)}${hint}\n`);
  process.exitCode = 1;
}
