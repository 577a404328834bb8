const characters = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_';

/** The name in a module's id: nine characters of six bits, before ten bits for a version. */
export function moduleName(id: number | bigint): string {
  let name = '';
  for (let rest = BigInt(id) >> 10n; name.length < 9; rest >>= 6n) {
    name = (characters[Number(rest & 63n)] as string) + name;
  }
  return name;
}

/** The id of a module's type with this version of its encoding. */
export function moduleId(name: string, version: number): bigint {
  let id = 0n;
  for (const character of name) id = (id << 6n) | BigInt(characters.indexOf(character));
  return (id << 10n) | BigInt(version);
}
