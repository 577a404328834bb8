import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';

/** What a benchmark has printed. */
export class Output {
  #command;
  #text;

  constructor(command: string, text: string) {
    this.#command = command;
    this.#text = text;
  }

  /** Runs a benchmark in its own process, and shows its progress. */
  static async of(command: string) {
    const child = spawn(process.execPath, ['tools/bench/main.ts', ...command.split(' ')], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    let text = '';
    child.stdout.setEncoding('utf8').on('data', (piece) => {
      text += piece;
      process.stdout.write(piece);
    });
    const [code] = await once(child, 'close');
    if (code !== 0) throw new Error(`This benchmark has failed: npm run bench -- ${command}`);
    return new Output(command, text);
  }

  /** The part from a text on. */
  from(text: string) {
    return new Output(this.#command, this.#text.slice(this.#indexOf(text)));
  }

  /** The other cells of the first row that begins with a text. */
  row(start: string) {
    const [line = ''] = this.#text.slice(this.#indexOf(`\n| ${start}`) + 1).split('\n', 1);
    return line
      .split('|')
      .slice(2, -1)
      .map((cell) => cell.trim());
  }

  /** What the benchmark has written to its file. */
  runs<Runs>(): Runs {
    return JSON.parse(readFileSync(this.find(/Every run is in (\S+\.json)/), 'utf8'));
  }

  /** The first group of a pattern. */
  find(pattern: RegExp) {
    return pattern.exec(this.#text)?.[1] ?? this.#lacks(pattern);
  }

  #indexOf(text: string) {
    const index = this.#text.indexOf(text);
    return index < 0 ? this.#lacks(text.trim()) : index;
  }

  #lacks(what: string | RegExp): never {
    throw new Error(`The output of "${this.#command}" lacks ${what}.`);
  }
}
