import path from 'node:path';
import { root } from '../schema-engine.mjs';
import { writePrivate } from './data-directory.mjs';

const SIMULATED =
  'The machines of this installation are simulated: they speak the Talos API and run no containers.';

/** Signs one browser in: `quorate console` makes others. */
async function signInLink(url, token) {
  const answer = await fetch(`${url}/api/v1/sign-in-links`, {
    method: 'POST',
    headers: { authorization: `Bearer ${token}` },
  });
  return answer.ok ? (await answer.json()).url : url;
}

/** Tells the person at the terminal, and the CLI through quickstart.json, how to go on. */
export async function announce({ dir, ports, secrets, place, binaries }) {
  // The CLI finds ./.data by itself, any other directory by this.
  const at = path.relative(process.cwd(), dir) === '.data' ? '' : `QUORATE_DATA_DIR=${dir} `;
  const url = `http://${place.host}:${ports.http}`;
  writePrivate(path.join(dir, 'quickstart.json'), {
    url,
    tenant: 'demo',
    token: secrets.demoToken,
    operatorToken: secrets.operatorToken,
  });
  if (place.externalAgents) {
    console.log(`Quorate is ready at ${url}. It has no machines until a provider agent connects.`);
    return;
  }
  console.log(`
Quorate is ready.

  Console  ${await signInLink(url, secrets.demoToken)}
           signed in as tenant demo, once and for ten minutes; another: ${at}npx quorate console
           as whoever runs the platform: ${at}npx quorate console --tenant platform

  API      ${url}/api/v1
           its tokens are in ${path.join(dir, 'quickstart.json')}

${place.machineNetwork === undefined ? `${SIMULATED}\n${binaries.summary}` : 'The machines of this installation are virtual machines of this host: `virsh list` shows them.'}

Or in another shell:

  ${at}npx quorate template sync -f templates/managed-xs.yaml --wait
  ${at}npx quorate cluster kubeconfig demo-xs --file kubeconfig
  kubectl --kubeconfig kubeconfig get nodes -o wide

The console and the command itself write \`quorate\` alone. For that, in your shell:

  alias quorate='QUORATE_DATA_DIR="${dir}" "${root}/bin/quorate.mjs"'

Ctrl-C stops everything; the data stays in ${dir}
`);
}
