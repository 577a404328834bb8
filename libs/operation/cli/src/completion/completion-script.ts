export const shells = ['bash', 'zsh', 'fish'] as const;
export type Shell = (typeof shells)[number];

export interface CompletedCommand {
  readonly name: string;
  readonly summary: string;
  /** Flags and arguments that may follow. Files may, too. */
  readonly words: readonly string[];
}

/** A script with which a shell completes `kiwi …`. */
export function completionScript(shell: Shell, commands: readonly CompletedCommand[]): string {
  return scripts[shell](commands);
}

const scripts: Readonly<Record<Shell, (commands: readonly CompletedCommand[]) => string>> = {
  bash: (commands) => `_kiwi() {
  local words
  if ((COMP_CWORD == 1)); then
    words='${commands.map(({ name }) => name).join(' ')}'
  else
    case \${COMP_WORDS[1]} in
${casesOf(commands, (words) => `words='${words.join(' ')}'`)}
    esac
  fi
  COMPREPLY=($(compgen -W "$words" -- "\${COMP_WORDS[COMP_CWORD]}"))
}
complete -o default -F _kiwi kiwi
`,

  zsh: (commands) => `#compdef kiwi
_kiwi() {
  local -a commands
  if ((CURRENT == 2)); then
    commands=(
${commands.map(({ name, summary }) => `      ${quoted(`${name}:${summary.replaceAll(':', '\\:')}`)}`).join('\n')}
    )
    _describe command commands
  else
    case $words[2] in
${casesOf(commands, (words) => `compadd -- ${words.join(' ')}`)}
    esac
    _files
  fi
}
compdef _kiwi kiwi
`,

  fish: (commands) =>
    commands
      .flatMap(({ name, summary, words }) => [
        `complete -c kiwi -n __fish_use_subcommand -f -a ${name} -d ${quoted(summary)}`,
        `complete -c kiwi -n '__fish_seen_subcommand_from ${name}' -a '${words.join(' ')}'`,
      ])
      .join('\n')
      .concat('\n'),
};

function casesOf(
  commands: readonly CompletedCommand[],
  action: (words: readonly string[]) => string,
): string {
  return commands.map(({ name, words }) => `      ${name}) ${action(words)} ;;`).join('\n');
}

/** Quotes a text that contains no quotes, such as a summary. */
const quoted = (text: string): string => `'${text}'`;
