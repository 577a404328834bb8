// The little HTTP that answers a probe where the node's HTTP server cannot.

export interface ProbeRequest {
  /** It has no query. */
  readonly path: string;
  readonly isHead: boolean;
}

/** Returns null unless the text begins with a whole request line. */
export function parseProbe(text: string): ProbeRequest | null {
  const [, method, path] = /^([A-Z]+) ([^ ?]+)\S* HTTP\/1\.[01]\r?\n/.exec(text) ?? [];
  return path === undefined ? null : { path, isHead: method === 'HEAD' };
}

export function probeResponse({ isHead }: ProbeRequest, isOk: boolean, json: object): string {
  const body = `${JSON.stringify(json)}\n`;
  return (
    `HTTP/1.1 ${isOk ? '200 OK' : '503 Service Unavailable'}\r\nConnection: close\r\n` +
    `Content-Type: application/json\r\nContent-Length: ${body.length}\r\n\r\n${isHead ? '' : body}`
  );
}
