/** The first message of the console's live stream on this port. */
export async function firstUpdate(port: number): Promise<unknown> {
  const { body } = await fetch(`http://127.0.0.1:${port}/console/stream`);
  let text = '';
  for await (const chunk of body?.pipeThrough(new TextDecoderStream()) ?? []) {
    text += chunk;
    const message = /^data: (.*)\n\n/m.exec(text)?.[1];
    if (message !== undefined) return JSON.parse(message);
  }
  throw new Error('the stream ended without a message');
}
