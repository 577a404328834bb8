/** A command of a scenario with its expected transcript. */
interface Step {
  readonly type: 'command';
  /** Line number of the command in its file, starting at 1. */
  readonly line: number;
  readonly command: string;
  readonly expected: readonly string[];
}

/** Lines that are not executed. */
interface Prose {
  readonly type: 'prose';
  readonly text: string;
}

export type Part = Prose | Step;

const commandMark = '> ';
const outputMark = '    ';

/**
 * A scenario file is prose with commands (`> a times out`). Each command is followed by its
 * transcript, indented by four spaces. So an indented line belongs to the command above it, and
 * everything else is prose.
 */
export function parseScenario(text: string): readonly Part[] {
  const parts: Part[] = [];
  let expected: string[] | null = null;
  for (const [i, line] of text.split('\n').entries()) {
    if (line.startsWith(commandMark)) {
      expected = [];
      const command = line.slice(commandMark.length).trim();
      parts.push({ type: 'command', line: i + 1, command, expected });
    } else if (expected !== null && line.startsWith(outputMark)) {
      expected.push(line.slice(outputMark.length));
    } else {
      expected = null;
      parts.push({ type: 'prose', text: line });
    }
  }
  return parts;
}

/** The file with these transcripts instead of the expected ones, in the order of the commands. */
export function renderScenario(
  parts: readonly Part[],
  transcripts: readonly (readonly string[])[],
): string {
  const lines: string[] = [];
  let next = 0;
  for (const part of parts) {
    if (part.type === 'prose') {
      lines.push(part.text);
      continue;
    }
    lines.push(commandMark + part.command);
    for (const line of transcripts[next] ?? []) lines.push(outputMark + line);
    next++;
  }
  return lines.join('\n');
}
