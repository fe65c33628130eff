/** Hints for commands that users guess from other tools. A similar spelling, such as `create` for `update`, would mislead. */

type Guess = readonly [typed: RegExp, next: string];

/** Other tools name the cluster with a flag. */
const CLUSTER_FLAG = String.raw`(?:-c|--cluster)[ =](\w\S*)`;

/** Guesses that begin like a command, and then have other arguments or flags. */
const NEAR_MISSES: readonly Guess[] = [
  [/^(?:cluster )?kubeconfig save (\w\S*)/, 'cluster kubeconfig $1 --merge'],
  [/^cluster resize (\w\S*) .*?--num-nodes[ =](\d+)/, 'cluster pool scale $1 POOL $2'],
  [/^options (?:versions|sizes|regions)\b/, 'options'],
  [new RegExp(`^(?:cluster )?(?:node-?)?pools? (?:list|ls) ${CLUSTER_FLAG}`), 'cluster pool list $1'],
  [new RegExp(`^(?:cluster )?template (export|history) ${CLUSTER_FLAG}`), 'template $1 $2'],
];

/** The first match wins. `$1` and `$2` in a hint stand for its groups. */
const GUESSES: readonly Guess[] = [
  [/^(?:account get|auth whoami)\b/, 'whoami'],
  [/^auth list\b/, 'context get-contexts'],
  [/^cluster get-upgrades (\w\S*)/, 'cluster upgrades $1'],
  [/^(?:cluster )?(?:apply|create|sync) .*?(?:-f|--file|--filename)[ =](\S+)/, 'template sync -f $1'],
  [/^(diff|delete|validate) .*?(?:-f|--file|--filename)[ =](\S+)/, 'template $1 -f $2'],
  [/^apply\b/, 'template sync --help'],
  [/^cluster (?:get-credentials|credentials|get-kubeconfig) (\w\S*)/, 'cluster kubeconfig $1 --merge'],
  [/^cluster (get-credentials|credentials|get-kubeconfig)\b/, 'cluster kubeconfig --help'],
  [
    /^cluster (template|backup) ((?:export|history|diff|sync|list|create|restore)(?: \w\S*| -f \S+)*)$/,
    '$1 $2',
  ],
  [/^cluster (template|backup)s?\b/, '$1 --help'],
  [/^cluster (set|update|edit)[ -](maintenance|window)/, 'cluster window set --help'],
  [/^cluster (?:update|edit|modify) (\w\S*) .*?--size[ =]([a-z]\S*)/, 'cluster resize $1 $2'],
  [
    /^cluster (?:update|edit|modify) (\w\S*) .*?--(?:size|workers|count)[ =](\d+)/,
    'cluster pool scale $1 POOL $2',
  ],
  [/^cluster (?:update|edit|modify) (\w\S*) .*?(--(?:kubernetes|talos)[ =]\S+)/, 'cluster upgrade $1 $2'],
  [
    /^cluster (update|edit|modify|patch|apply)\b/,
    'cluster set --help, or for any field: quorate template sync --help',
  ],
  [/^cluster labels? (\w\S* \S+[=-].*)/, 'cluster set labels $1'],
  [/^cluster (set-|label|audit)/, 'cluster set --help'],
  [/^(?:cluster )?(?:node-?)?pools? ((?:list|ls|scale|remove)(?: \w\S*)+)$/, 'cluster pool $1'],
  [/^(cluster )?(pools?|list-pools|node-?pools?)\b/, 'cluster pool --help'],
  [/^cluster nodes?\b/, 'cluster machine --help'],
  [/^cluster show\b/, 'cluster status --help'],
];

/** A hint repeats names, but no flag that its command may lack. */
export function hintFor(args: readonly string[], isUnknownCommand: boolean): string | undefined {
  const line = args.join(' ');
  for (const [typed, next] of [...NEAR_MISSES, ...(isUnknownCommand ? GUESSES : [])]) {
    const match = typed.exec(line);
    if (match !== null) {
      return `quorate ${next.replace(/\$(\d)/g, (_, group: string) => match[Number(group)] ?? '')}`;
    }
  }
  return undefined;
}
