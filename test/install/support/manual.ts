/** Runs the commands of the manual as a reader does: in one directory, and with the variables of earlier commands. */
import { execFile } from 'node:child_process';
import { appendFileSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { writeFile } from '../../network/support/node-files';
import { KUBECONFIG } from './host-cluster';
import { CA_FILE } from './outside';

const HOME = '/run/tmp/reader';
const VARIABLES = `${HOME}/variables`;
const SCRIPT_LIMIT_MS = 10 * 60_000;

/** The `sh` blocks of a page, by the heading above them. */
export function commandsOf(page: string): Map<string, string[]> {
  const sections = new Map<string, string[]>();
  let heading = '';
  const parts = readFileSync(page, 'utf8').matchAll(/^#+ ([^\n]+)|^```(\w*)\n(.*?)^```$/gms);
  for (const [, title, language, script = ''] of parts) {
    heading = title ?? heading;
    if (language === 'sh') {
      sections.set(heading, [...(sections.get(heading) ?? []), script]);
    }
  }
  return sections;
}

/** A reader's shell. It keeps variables, but no functions, from one script to the next. */
export class Shell {
  /** @param values a file that every `helm upgrade` gets after the reader's own values. */
  constructor(values: string) {
    mkdirSync(HOME);
    symlinkSync(path.resolve('deploy'), `${HOME}/deploy`);
    writeFile(VARIABLES, '');
    writeFile(
      `${HOME}/functions`,
      `quorate() { node ${path.resolve('bin/quorate.mjs')} "$@"; }
      helm() { if [ "$1" = upgrade ]; then command helm "$@" -f ${values}; else command helm "$@"; fi; }`,
    );
  }

  /** Returns the standard output. */
  run(script: string): Promise<string> {
    const file = writeFile(
      `${HOME}/script`,
      `. ./functions; . ./variables; set -aeo pipefail\n${script}\nexport -p > ${VARIABLES}\n`,
    );
    const env = { PATH: process.env['PATH'], HOME, KUBECONFIG, NODE_EXTRA_CA_CERTS: CA_FILE, NO_COLOR: '1' };
    return new Promise((resolve, reject) => {
      execFile('bash', [file], { cwd: HOME, env, timeout: SCRIPT_LIMIT_MS }, (error, stdout, stderr) => {
        appendFileSync('/run/tmp/shell.log', `$ ${script}\n${stdout}${stderr}`);
        return error === null ? resolve(stdout) : reject(new Error(`${script}\n${stdout}${stderr}`));
      }).stdin?.end();
    });
  }
}
