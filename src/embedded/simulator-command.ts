/** `quorate-simulator` and `npm run simulator`: a client of the running simulator's control API. */
import { randomUUID } from 'node:crypto';
import path from 'node:path';
import { parseArgs } from 'node:util';
import type { ControlApiProblem, MachineList, MachineView } from '../simulator/control-api/control-api-types';
import { readJson } from './data-directory';
import { errorMessage } from './messages';
import { findDataDirectory } from './paths';

const USAGE = `usage: quorate-simulator <command>
  machines list [--site SITE] [--host HOST]
  machines add [--uuid UUID] [--site SITE] [--talos-version X.Y.Z] [--schematic ID] [--cpus N] [--count N]
  machines remove REF
  faults set KIND [--machine REF] [--delay MS]    KIND: unreachable hang slow reject-config roll-back fail-pull fail-install break-install full-disk kill-konnectivity die none
                                                  without --machine: every machine
  faults set KIND --site SITE [--host HOST]       every machine that is now in the site, or on its host
  partition [--site SITE]                         cuts a site off from the others; without --site: ends that
  info
The simulator is found through simulator.json in QUORATE_DATA_DIR (default .data), which \`quorate start\` writes.`;

/** The version of the shipped templates. An older Talos cannot read their configs. */
const DEFAULT_TALOS = '1.14.9';
/** The site of the demo tenant's provider. */
const DEFAULT_SITE = 'demo-lab';

function fail(message: string): never {
  console.error(message);
  process.exit(1);
}

function findSimulator(): { url: string; token: string } {
  const file = path.join(findDataDirectory(), 'simulator.json');
  return (
    (readJson(file) as { url: string; token: string } | undefined) ??
    fail(`simulator: cannot read ${file}. Check that Quorate is running with the same QUORATE_DATA_DIR.`)
  );
}

async function call<T>(method: string, target: string, body?: object): Promise<T> {
  const { url, token } = findSimulator();
  let response;
  try {
    response = await fetch(url + target, {
      method,
      headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
      body: body === undefined ? undefined : JSON.stringify(body),
    });
  } catch {
    return fail(`simulator: cannot connect to ${url}. Start it with quorate start.`);
  }
  const text = await response.text();
  const result: unknown = text === '' ? undefined : JSON.parse(text);
  if (!response.ok) {
    fail(`simulator: ${(result as ControlApiProblem | undefined)?.error ?? `HTTP ${response.status}`}`);
  }
  return result as T;
}

function printTable(head: string[], body: string[][]): void {
  const rows = [head, ...body];
  const widths = head.map((_, i) => Math.max(...rows.map((row) => row[i]?.length ?? 0)));
  for (const row of rows) {
    const cells = row.map((cell, i) => cell.padEnd(widths[i] ?? 0));
    console.log(cells.join('  ').trimEnd());
  }
}

function printMachines(machines: readonly MachineView[]): void {
  const head = [
    'REF',
    'UUID',
    'SITE',
    'STATE',
    'STAGE',
    'HOSTNAME',
    'TALOS',
    'TALOS API',
    'KUBERNETES API',
    'FAULT',
    'KUBERNETES',
    'HOST',
  ];
  const rows = machines.map((m) => {
    const backend =
      m.kubernetes?.kind === 'simulated' ? `simulated: ${m.kubernetes.reason}` : (m.kubernetes?.kind ?? '-');
    const apis = [m.talosEndpoint, m.kubernetesEndpoint];
    return [
      m.ref,
      m.machineId,
      m.site,
      m.state,
      m.stage,
      m.hostname,
      m.talosVersion,
      ...apis,
      m.fault.kind,
      backend,
      m.host,
    ];
  });
  printTable(head, rows);
}

async function add(values: ReturnType<typeof parse>['values']): Promise<void> {
  const count = Number(values.count ?? 1);
  if (!Number.isInteger(count) || count < 1 || count > 1000) {
    fail('simulator: --count must be 1 to 1000');
  }
  if (values.uuid !== undefined && count > 1) {
    fail('simulator: --uuid requires --count 1');
  }
  const added = [];
  for (let i = 0; i < count; i += 1) {
    const machineId = values.uuid ?? randomUUID();
    added.push(
      await call<MachineView>('PUT', `/machines/${encodeURIComponent(machineId)}`, {
        machineId,
        site: values.site ?? DEFAULT_SITE,
        talosVersion: values['talos-version'] ?? DEFAULT_TALOS,
        schematicId: values.schematic,
        cpus: values.cpus === undefined ? undefined : Number(values.cpus),
      }),
    );
  }
  printMachines(added);
}

function parse(args: string[]) {
  const text = { type: 'string' } as const;
  const options = {
    site: text,
    host: text,
    uuid: text,
    'talos-version': text,
    schematic: text,
    cpus: text,
    count: text,
    machine: text,
    delay: text,
    help: { type: 'boolean', short: 'h' },
  } as const;
  try {
    return parseArgs({ args, options, allowPositionals: true });
  } catch (error) {
    return fail(`simulator: ${errorMessage(error)}\n${USAGE}`);
  }
}

export async function runSimulatorCommand(args: string[]): Promise<void> {
  const { values, positionals } = parse(args);
  const [noun, verb, name] = positionals;
  if (values.help) {
    console.log(USAGE);
  } else if (noun === 'info') {
    console.log(JSON.stringify(await call('GET', '/'), null, 2));
  } else if (noun === 'machines') {
    await runMachinesCommand(verb, name, values);
  } else if (noun === 'faults' && verb === 'set' && name !== undefined) {
    await setFault(name, values);
  } else if (noun === 'partition' && verb === undefined) {
    await call('PUT', '/partition', { site: values.site });
  } else {
    fail(USAGE);
  }
}

async function listMachines({ site, host }: ReturnType<typeof parse>['values']): Promise<MachineView[]> {
  const query = site === undefined ? '' : `?site=${encodeURIComponent(site)}`;
  const { machines } = await call<MachineList>('GET', `/machines${query}`);
  return machines.filter((machine) => host === undefined || machine.host === host);
}

async function setFault(kind: string, values: ReturnType<typeof parse>['values']): Promise<void> {
  const { site, host, machine, delay } = values;
  const fault = { kind, delayMs: delay === undefined ? undefined : Number(delay) };
  if (site === undefined && host === undefined) {
    return call('PUT', '/faults', { ...fault, machine });
  }
  if (site === undefined || machine !== undefined) {
    fail('simulator: give either --machine, or --site with an optional --host');
  }
  const machines = await listMachines(values);
  if (machines.length === 0) {
    fail('simulator: no machine is there; quorate-simulator machines list shows their sites and hosts');
  }
  for (const { ref } of machines) {
    await call('PUT', '/faults', { ...fault, machine: ref });
  }
}

async function runMachinesCommand(
  verb: string | undefined,
  name: string | undefined,
  values: ReturnType<typeof parse>['values'],
): Promise<void> {
  if (verb === 'list') {
    printMachines(await listMachines(values));
  } else if (verb === 'add') {
    await add(values);
  } else if (verb === 'remove' && name !== undefined) {
    const target = `/machines/${encodeURIComponent(name)}`;
    // Deleting is idempotent, so only this reports a mistyped name.
    await call('GET', target);
    await call('DELETE', target);
    console.log(`${name}: destroyed`);
  } else {
    fail(USAGE);
  }
}
