import path from 'node:path';
import type { Installation } from '../child-env';
import { writePrivateJson } from '../data-directory';
import type { Network } from '../network';
import { PACKAGE_ROOT } from '../paths';
import { shellQuote } from '../../platform/plumbing/shell-quote';
import { cliCommand } from './cli-command';
import { DEFAULT_KUBERNETES, type Binaries } from './find-binaries';

const CLI = path.join(PACKAGE_ROOT, 'bin/quorate.mjs');

const SIMULATED = 'Machines are simulated: they serve the Talos API but run no containers.';

/** The server leaves out its own warning about this default, unless the user has chosen other releases. */
const describeDefault = (): string =>
  process.env.PREFERRED_KUBERNETES_RELEASES
    ? ''
    : `\nKubernetes ${DEFAULT_KUBERNETES} is the default here because conda-forge has no newer one. Its community support has ended.`;

async function signInLink(url: string, token: string): Promise<string> {
  const response = await fetch(`${url}/api/v1/sign-in-links`, {
    method: 'POST',
    headers: { authorization: `Bearer ${token}` },
  });
  return response.ok ? ((await response.json()) as { url: string }).url : url;
}

function linkHint(quorate: string, { machineNetwork }: Network): string {
  const { LINK_URL, IMAGE_FACTORY_URL } = process.env;
  if (!LINK_URL) {
    return 'To let your own machines join, start as root with LINK_URL set: see docs/networking.md.';
  }
  const simulated =
    '\nThe Image Factory is simulated and serves no images. Real machines need IMAGE_FACTORY_URL.';
  return `Add your own machines: ${quorate} machine join${IMAGE_FACTORY_URL || machineNetwork ? '' : simulated}`;
}

/** Only the operator may offer VMs that share a network, so real machines need one more step. */
const createHint = (quorate: string, { machineNetwork }: Network): string =>
  machineNetwork === undefined
    ? `${quorate} cluster create demo-xs --recommended --wait`
    : `${quorate} offered-class create small --provider workers --accept-shared-network   # see docs/how-to/libvirt.md\n  ${quorate} cluster create demo-xs --recommended --workers 1 --wait`;

/** Writes quickstart.json for the CLI. @returns the server's URL, and the command that runs the CLI with that file. */
function writeQuickstart({ dir, ports, secrets, network }: Installation): { url: string; quorate: string } {
  const url = `http://${network.host}:${ports.http}`;
  writePrivateJson(path.join(dir, 'quickstart.json'), {
    installation: secrets.installation,
    url,
    tenant: 'demo',
    token: secrets.demoToken,
    operatorToken: secrets.operatorToken,
  });
  // The CLI finds only ./.data by itself.
  const prefix = dir === path.resolve('.data') ? '' : `QUORATE_DATA_DIR=${shellQuote(dir)} `;
  return { url, quorate: prefix + cliCommand(CLI, process.cwd(), process.env.PATH ?? '') };
}

export function announceDrill(installation: Installation): void {
  const { url, quorate } = writeQuickstart(installation);
  console.log(`The recovery drill is ready at ${url}. Sign in: ${quorate} console --tenant platform`);
}

/** Prints the next steps. Real machines have no `binaries`. */
export async function announce(installation: Installation, binaries?: Binaries): Promise<void> {
  const { dir, secrets, network } = installation;
  const { url, quorate } = writeQuickstart(installation);
  if (network.externalAgents) {
    console.log(`Quorate is ready at ${url}. It has no machines until a provider agent connects.`);
    return;
  }
  console.log(`
Quorate is ready.

  Console  ${await signInLink(url, secrets.demoToken)}
           Single-use link for tenant demo, valid for 10 minutes. New link: ${quorate} console
           Sign in as platform operator: ${quorate} console --tenant platform

  API      ${url}/api/v1
           Tokens: ${path.join(dir, 'quickstart.json')}

${binaries ? `${SIMULATED}\n${binaries.summary}${describeDefault()}` : 'Machines are VMs on this host. List them with `virsh list`.'}

Create a cluster from another shell:

  ${createHint(quorate, network)}
  ${quorate} cluster kubeconfig demo-xs --file kubeconfig
  kubectl --kubeconfig kubeconfig get nodes -o wide

To run \`quorate\` from any directory:

  alias quorate=${shellQuote(`QUORATE_DATA_DIR="${dir}" "${CLI}"`)}

${linkHint(quorate, network)}

Press Ctrl-C to stop. Data is kept in ${dir}
`);
}
