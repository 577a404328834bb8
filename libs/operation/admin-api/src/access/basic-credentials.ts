export interface BasicCredentials {
  readonly name: string;
  readonly password: string;
}

/**
 * Name and password of a header `Authorization`, as byte strings like those of AUTH. Without a
 * name, the password is that of `default`. Both are empty if the header is not Basic
 * authentication.
 */
export function parseBasic(authorization: string): BasicCredentials {
  const encoded = /^Basic +([\w+/=-]+)$/i.exec(authorization.trim())?.[1] ?? '';
  const text = Buffer.from(encoded, 'base64').toString('latin1');
  const colon = text.indexOf(':');
  if (colon < 0) return { name: '', password: '' };
  return { name: text.slice(0, colon) || 'default', password: text.slice(colon + 1) };
}
