/** A number with its noun, such as `1 key` or `2 keys`. A dash stands for an unknown number. */
export function counted(count: number | null, noun: string): string {
  return `${count ?? '-'} ${noun}${count === 1 ? '' : 's'}`;
}
