import { spawn } from 'node:child_process';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { ServerProcess } from './server-process.ts';

export interface Command {
  readonly program: string;
  readonly args: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
}

/**
 * Any server, in its own process group. Ctrl-C in a terminal signals the whole group of a tool, and
 * its servers must get only the signal from that tool. They are killed when the tool exits.
 */
export class DetachedServer extends ServerProcess {
  /** Receives each line of the output, unless that goes to a file. */
  onLine: (line: string) => void = () => undefined;
  readonly #command: Command;
  readonly #file: string | undefined;

  /** @param outputFile spares a benchmark the time to read pipes */
  constructor(port: number, command: Command, outputFile?: string) {
    super(port);
    this.#command = command;
    this.#file = outputFile;
  }

  launch(): void {
    const { program, args, env } = this.#command;
    const output = this.#file === undefined ? 'pipe' : openSync(this.#file, 'a');
    const child = spawn(program, args, { env, stdio: ['ignore', output, output], detached: true });
    if (output !== 'pipe') closeSync(output);
    for (const input of [child.stdout, child.stderr]) {
      if (input) createInterface({ input }).on('line', (line) => this.onLine(line));
    }
    this.adopt(child, 'exit');
    const kill = (): void => void this.kill();
    process.on('exit', kill);
    child.once('close', () => process.off('exit', kill));
  }

  /** Signals the server and the processes that it has forked. Throws if it has ended. */
  override signal(name: NodeJS.Signals): void {
    this.requireRunning();
    try {
      process.kill(-Number(this.pid), name);
    } catch {
      // Windows has no process groups.
      super.signal(name);
    }
  }

  requireRunning(): void {
    if (!this.running) throw new Error(`The server ended:\n${this.lastLines()}`);
  }

  lastLines(): string {
    const written = this.#file === undefined ? '' : readFileSync(this.#file, 'utf8');
    return (written + this.output).trimEnd().split('\n').slice(-20).join('\n');
  }
}
