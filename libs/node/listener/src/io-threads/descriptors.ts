// Threads share their descriptors, and each socket object closes its own. So a socket can move to
// another thread only as a duplicate, which Node.js makes for the handles that cross an IPC
// pipe. Its public API has such pipes only between processes, so this file uses the bindings.
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer, Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

interface Request {
  oncomplete(status: number): void;
}

interface Pipe {
  pendingHandle?: object | null;
  onread(bytes: ArrayBuffer | undefined): void;
  open(descriptor: number): number;
  connect(request: Request, path: string): number;
  readStart(): number;
  writeUtf8String(request: Request, text: string, handle: object): number;
  unref(): void;
}

interface Bindings {
  Pipe: new (type: number) => Pipe;
  PipeConnectWrap: new () => Request;
  WriteWrap: new () => Request;
  constants: { IPC: number };
}

interface Handle {
  readonly fd: number;
  reading: boolean;
  readStop(): void;
}

const binding = (name: string) =>
  (process as unknown as { binding(name: string): Bindings }).binding(name);
export const handleOf = (socket: object) => (socket as { _handle: Handle })._handle;

/** Wraps a handle that has been received. The types of Node.js know only bound handles. */
export const socketOf = (handle: object, options: { readonly pauseOnCreate?: boolean } = {}) =>
  new Socket({ handle: handle as never, allowHalfOpen: true, ...options });

/** A server in a worker of node:cluster has none, and sending its handle would abort Node.js. */
export const hasDescriptor = (server: object) => handleOf(server).fd >= 0;

/** Other systems and runtimes have no such pipes. */
export const canPassSockets =
  process.platform !== 'win32' && !('bun' in process.versions || 'deno' in process.versions);

/** Stops the reading of a paused socket for good, and returns what it has read. */
export function takeInput(socket: Pick<Socket, 'read' | 'readableLength'>): Buffer {
  // The stream starts no read while it believes that one is under way.
  Object.assign(handleOf(socket), { reading: true }).readStop();
  // Without a size, `read` returns only the first chunk.
  return (socket.read(socket.readableLength) as Buffer | null) ?? Buffer.alloc(0);
}

/** Sends a duplicate of a handle, with a short text that is not empty. */
export type SendHandle = (handle: object, text: string, done: (isSent: boolean) => void) => void;
/** The handle is null if no descriptor was left for it. */
type ReceiveHandle = (text: string, handle: object | null) => void;

/**
 * Waits for a thread's `connectLine`. Returns null if the thread ends first.
 * @param tell passes the path to the thread, and resolves when that has ended
 */
export async function offerLine(tell: (path: string) => Promise<unknown>): Promise<Socket | null> {
  // Only this user can enter the directory.
  const directory = await mkdtemp(join(tmpdir(), 'kiwi-'));
  const path = join(directory, 'io');
  const server = createServer({ pauseOnConnect: true });
  try {
    await once(server.listen(path), 'listening');
    const connected = once(server, 'connection').then(([line]) => line as Socket);
    return await Promise.race([connected, tell(path).then(() => null)]);
  } finally {
    server.close();
    await rm(directory, { recursive: true, force: true });
  }
}

/**
 * The main thread's end of a line. The line must never be closed, because two handles share its
 * descriptor, and the second could close that of a new client.
 */
export function acceptLine(line: Socket, receive?: ReceiveHandle): SendHandle {
  const { Pipe, constants } = binding('pipe_wrap');
  const pipe = new Pipe(constants.IPC);
  const status = pipe.open(handleOf(line.unref()).fd);
  if (status !== 0) throw new Error(`a pipe cannot be opened (${status})`);
  pipe.unref();
  if (receive !== undefined) readHandles(pipe, receive);
  return handleSender(pipe);
}

/** The other thread's end of a line. */
export function connectLine(path: string, receive: ReceiveHandle): SendHandle {
  const { Pipe, PipeConnectWrap, constants } = binding('pipe_wrap');
  const pipe = new Pipe(constants.IPC);
  const request = new PipeConnectWrap();
  request.oncomplete = (status) => {
    if (status !== 0) throw new Error(`${path} cannot be reached (${status})`);
    readHandles(pipe, receive);
  };
  pipe.connect(request, path);
  return handleSender(pipe);
}

function handleSender(pipe: Pipe): SendHandle {
  const { WriteWrap } = binding('stream_wrap');
  return (handle, text, done) => {
    const request = new WriteWrap();
    request.oncomplete = (result) => done(result === 0);
    if (pipe.writeUtf8String(request, text, handle) !== 0) done(false);
  };
}

function readHandles(pipe: Pipe, receive: ReceiveHandle): void {
  // The system ends a read with each message that has a descriptor.
  pipe.onread = (bytes) => {
    if (bytes === undefined) return;
    const { pendingHandle: handle = null } = pipe;
    pipe.pendingHandle = null;
    receive(Buffer.from(bytes).toString(), handle);
  };
  pipe.readStart();
}
