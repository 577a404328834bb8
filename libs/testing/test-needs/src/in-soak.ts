/**
 * Chooses how much a spec repeats. The soak runs every spec that calls this function, and gives it
 * `all` of its seeds, rounds or settings. Any other run gets `few`.
 */
export function inSoak<T>(all: T, few: T): T {
  return process.env['TEST_SOAK'] === 'yes' ? all : few;
}
