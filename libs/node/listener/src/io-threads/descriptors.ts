// Threads share their descriptors, and each socket object closes its own. So a socket can move to
// another thread only as a duplicate, which Node.js 20 makes only for the handles that cross an IPC
// pipe. Its public API has such pipes only between processes, so this file uses the bindings.
import { Socket } from 'node:net';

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
const handleOf = (socket: object) => (socket as { _handle: Handle })._handle;

/** Other systems and runtimes have no such pipes. */
export const canPassSockets =
  process.platform !== 'win32' && !('bun' in process.versions || 'deno' in process.versions);

/** Stops the reading of a paused socket for good, and returns what it has read. */
export function takeInput(socket: Pick<Socket, 'read'>): Buffer {
  // The stream starts no read while it believes that one is under way.
  Object.assign(handleOf(socket), { reading: true }).readStop();
  return (socket.read() as Buffer | null) ?? Buffer.alloc(0);
}

/**
 * Returns a function that sends a duplicate of a socket. The line must never be closed, because
 * two handles share its descriptor, and the second could close that of a new client.
 */
export function socketSender(line: Socket) {
  const [{ Pipe, constants }, { WriteWrap }] = [binding('pipe_wrap'), binding('stream_wrap')];
  const pipe = new Pipe(constants.IPC);
  const status = pipe.open(handleOf(line.unref()).fd);
  if (status !== 0) throw new Error(`a pipe cannot be opened (${status})`);
  pipe.unref();
  return (socket: object, id: number, failed: () => void): void => {
    const request = new WriteWrap();
    request.oncomplete = (result) => result !== 0 && failed();
    if (pipe.writeUtf8String(request, `${id} `, handleOf(socket)) !== 0) failed();
  };
}

/** Connects to a `socketSender`. The socket is null if no descriptor was left for it. */
export function receiveSockets(path: string, accept: (id: number, socket: Socket | null) => void) {
  const { Pipe, PipeConnectWrap, constants } = binding('pipe_wrap');
  const [pipe, request] = [new Pipe(constants.IPC), new PipeConnectWrap()];
  // The system ends a read with each message that has a descriptor.
  pipe.onread = (bytes) => {
    if (bytes === undefined) return;
    const { pendingHandle: handle } = pipe;
    pipe.pendingHandle = null;
    const options = { handle, allowHalfOpen: true, pauseOnCreate: true };
    accept(Number.parseInt(Buffer.from(bytes).toString()), handle ? new Socket(options) : null);
  };
  request.oncomplete = (status) => {
    if (status !== 0) throw new Error(`${path} cannot be reached (${status})`);
    pipe.readStart();
  };
  pipe.connect(request, path);
}
