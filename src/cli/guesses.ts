/** Hints for commands that users guess from other tools. A similar spelling, such as `create` for `update`, would mislead. */
import type { Command } from 'commander';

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

const WAIT_FOR = 'template export $1 | quorate template status -f - --wait';

/** The first match wins. `$1` and `$2` in a hint stand for its groups. */
const GUESSES: readonly Guess[] = [
  [/^(?:account get|auth (?:whoami|status))\b/, 'whoami'],
  [/^auth (?:login|init)\b/, 'login --help'],
  [/^auth (?:logout|revoke)\b/, 'logout'],
  [/^(?:config use-context|auth switch(?: --context)?) (\w\S*)/, 'context use-context $1'],
  [/^config (?:get-contexts|current-context|view|list)\b/, 'context get-contexts'],
  [/^operations? wait (\w\S*)/, 'operation watch $1'],
  [/^(?:cluster wait |wait (?:.* )?clusters?[ /])(\w\S*)/, WAIT_FOR],
  [/^wait (\w\S*)$/, WAIT_FOR],
  [/^(?:cluster )?wait\b/, 'template status --help'],
  [/^(logs|status|describe) (?!clusters?$)(?:clusters?\/)?(\w\S*)$/, 'cluster $1 $2'],
  [/^(logs|upgrade|rollout)\b(?! cluster )/, 'cluster $1 --help'],
  [/^(?:kubernetes|k8s|container) clusters?\b/, 'cluster --help'],
  [/^top\b/, 'cluster metrics --help'],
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

/** Flags of other tools, each with ours. */
const FLAG_GUESSES: readonly (readonly [typed: RegExp, ours: string])[] = [
  [/^--json$/, '--output json'],
  [/^--(?:format|jq|template)$/, '--output'],
  [/^(?:--force|--quiet|--assume-yes|-y|-q)$/, '--yes'],
  [/^--(?:kubernetes|k8s|cluster)-version$/, '--kubernetes'],
  [/^--talos-version$/, '--talos'],
  [/^(?:--namespace|--project|-n)$/, '--tenant'],
  [/^--(?:server|api-url|hostname)$/, '--endpoint'],
  [/^--follow$/, '--watch'],
  [/^--watch$/, '--follow'],
  [/^--filename$/, '--file'],
];

export const VERSION_HINT =
  "use --talos or --kubernetes for a cluster's version; quorate --version prints that of this client";

/** Finds the first flag that the command lacks, and that has an equivalent. */
export function hintForFlag(
  args: readonly string[],
  command: Command,
): { readonly flag: string; readonly next: string } | undefined {
  const find = (flag = ''): Command['options'][number] | undefined =>
    command.options.find(({ long, short }) => flag === long || flag === short);
  const unknown = args
    .filter((word, at) => word.startsWith('-') && find(args[at - 1])?.required !== true)
    .map((word) => word.replace(/=.*/s, ''))
    .filter((flag) => find(flag) === undefined);
  for (const flag of unknown) {
    if (flag === '--version' || flag === '-V') {
      return { flag, next: VERSION_HINT };
    }
    const [, ours] = FLAG_GUESSES.find(([typed]) => typed.test(flag)) ?? [];
    if (ours !== undefined && find(ours.split(' ')[0]) !== undefined) {
      return { flag, next: `use ${ours} instead of ${flag}` };
    }
  }
  return undefined;
}
