/** Shell completion scripts. They pass the typed words to the CLI and read one candidate per line. */
import { COMMAND_PATH } from '../package-files';
import { FILES } from './complete';

export const SHELLS = ['bash', 'zsh', 'fish'] as const;
export type Shell = (typeof SHELLS)[number];

const quoted = (text: string): string => `'${text.replace(/'/g, `'\\''`)}'`;

const SCRIPTS: Readonly<Record<Shell, (ask: string) => string>> = {
  bash: (ask) => `# bash completion for quorate
_quorate() {
  local line
  COMPREPLY=()
  while IFS= read -r line; do
    [[ $line == ${FILES} ]] && compopt -o default && return
    COMPREPLY+=("\${line%%$'\\t'*}")
  done < <(${ask} "\${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null)
}
complete -F _quorate quorate
`,
  zsh: (ask) => `#compdef quorate
_quorate() {
  local line
  local -a found
  for line in "\${(@f)$(${ask} "\${(@)words[2,CURRENT]}" 2>/dev/null)}"; do
    [[ $line == ${FILES} ]] && { _files; return }
    [[ -n $line ]] && found+=("\${\${line%%$'\\t'*}//:/\\\\:}:\${line#*$'\\t'}")
  done
  _describe quorate found
}
if [[ $funcstack[1] == _quorate ]]; then _quorate; else compdef _quorate quorate; fi
`,
  fish: (ask) => `# fish completion for quorate
function __quorate_complete
  set -l word (commandline -ct)
  set -l found (${ask} (commandline -opc)[2..-1] "$word" 2>/dev/null)
  if test "$found[1]" = ${FILES}
    __fish_complete_path "$word"
  else
    printf '%s\\n' $found
  end
end
complete -c quorate -f -a '(__quorate_complete)'
`,
};

export const completionScript = (shell: Shell, command = COMMAND_PATH): string =>
  SCRIPTS[shell](`${quoted(command)} completion ${shell} --`);
