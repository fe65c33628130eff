// Runs the acceptance cases of a folder against their verdicts:
//   npm run cases -- DIR     or with QUORATE_CASES_DIR
// A difference passes only if test/cases/README.md explains it, in a table row that begins with the case's ID.
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = resolve(dirname(fileURLToPath(import.meta.url)), '..');
const [folderArgument] = process.argv.slice(2).filter((argument) => !argument.startsWith('--'));
const verbose = process.argv.includes('--verbose');

const require = createRequire(import.meta.url);

const cases = folderArgument ?? process.env.QUORATE_CASES_DIR;
if (!cases || !existsSync(cases)) {
  console.log(
    cases ? `${cases} is not a directory: no cases were run.` : 'No case directory given: no cases were run.',
  );
  process.exit(cases ? 1 : 0);
}

require('../test/support/typescript.cjs').readTypeScript();
const { parseTemplate } = require('../src/domain/templates/parse-template');
const { printTemplate } = require('../src/domain/templates/print-template');
const { refuseSlips } = require('../src/domain/templates/refuse-slips');
const { diffClusterSpec } = require('../src/domain/clusters/diff-cluster-spec');
const { managedDefaults } = require('../src/domain/clusters/installation-profile');
const { SHIPPED_RELEASES } = require('../src/domain/versions/shipped-releases');
const { TEMPLATE_TASKS } = require('../src/modules/templates/template-tasks');
const { toldOf: saying } = require('../test/cases/ask-rules');
const { checkVersionRow } = require('../test/cases/check-version-row');

const argued = new Set(
  [
    ...readFileSync(join(root, 'test/cases/README.md'), 'utf8').matchAll(
      /^\| *`?([A-Za-z]+\/?[0-9]+)`? *\|/gm,
    ),
  ].map((m) => m[1]),
);

/** Rows of a Markdown table whose first cell matches. */
function rowsOf(path, firstCell) {
  return readFileSync(path, 'utf8')
    .split('\n')
    .filter((line) => line.startsWith('|'))
    .map((line) =>
      line
        .split(/(?<!\\)\|/)
        .slice(1, -1)
        .map((cell) => cell.trim()),
    )
    .filter(([first]) => first !== undefined && firstCell.test(first));
}

/** Every file below a folder as {relative posix path: text}, as the command line would send them. */
function filesBelow(folder, base = folder) {
  return Object.fromEntries(
    readdirSync(folder).flatMap((name) => {
      const path = join(folder, name);
      if (statSync(path).isDirectory()) return Object.entries(filesBelow(path, base));
      return [[relative(base, path).split(sep).join('/'), readFileSync(path, 'utf8')]];
    }),
  );
}

const results = [];
const record = (id, expected, got, note) => results.push({ id, expected, got, note });
/** Cases that cannot be run, each with the reason. */
const notRun = [];

/** The tasks that `template validate` runs. Only the checks against an installation's policy and machines are left out. */
async function judge({ text, fileName = 'template.yaml', files }) {
  const source = { template: text, fileName, files };
  const { spec, violations, warnings } = TEMPLATE_TASKS.compile(source);
  const defaults = managedDefaults({ profile: 'production', controlPlaneNodes: undefined, hasLink: false });
  const review =
    spec && (await TEMPLATE_TASKS.review({ source, spec, catalogue: SHIPPED_RELEASES, defaults }));
  const found = review
    ? [...refuseSlips(warnings, spec).violations, ...review.contents, ...review.images, ...review.configs]
    : violations;
  return {
    got: found.length === 0,
    spec: found.length === 0 ? spec : undefined,
    violations: found,
    warnings,
  };
}

/** Every refusal must have a location and a fix. */
function checkPlaced(id, violations) {
  for (const { file, line, column, path, code, reason, remedy } of violations) {
    const missing = Object.entries({ file, line, column, code, reason, remedy }).filter(
      ([, value]) => !value,
    );
    if (missing.length > 0 || path === undefined)
      record(
        id,
        'placed',
        `without ${missing.map(([key]) => key).join(', ') || 'path'}`,
        `${code} ${reason}`,
      );
  }
}
/** What is exported is valid, and syncs without a change. */
async function checkRoundTrip(id, input) {
  const { spec } = parseTemplate(input);
  const { template, files } = printTemplate(spec);
  const { got, violations } = await judge({ text: template, files });
  const changes = got ? diffClusterSpec(spec, parseTemplate({ text: template, files }).spec) : [];
  if (!got || changes.length > 0)
    record(id, 'exported', 'changed', saying(violations) || changes.map(({ path }) => path).join(', '));
}

async function runTemplates() {
  const folder = join(cases, 'templates');
  if (!existsSync(folder)) return;
  const files = filesBelow(folder);
  for (const [file, , , verdict] of rowsOf(join(folder, 'INDEX.md'), /^\d+-.*\.ya?ml$/)) {
    const text = readFileSync(join(folder, file), 'utf8');
    const started = Date.now();
    const { got, violations } = await judge({ text, fileName: file, files });
    const id = `templates/${file.split('-')[0]}`;
    record(id, verdict.replaceAll('*', ''), got ? 'valid' : 'invalid', saying(violations));
    checkPlaced(id, violations);
    if (got) await checkRoundTrip(id, { text, fileName: file, files });
    if (Date.now() - started > 2000) record(id, 'quick', 'slow', '');
  }
}

/** A cluster that carries one patch; the Omni verdict is about its text, the managed one about what is reserved. */
function patchVerdict(file, text, managed, kind = 'ControlPlane') {
  const machines = 'machineClass: {name: a, size: 1}\n';
  const documents = {
    Cluster: 'name: a\nkubernetes: {version: v1.37.0}\ntalos: {version: v1.14.0}\n',
    ControlPlane: managed ? 'managed: {enabled: true}\n' : machines,
    Workers: machines,
  };
  const template = Object.entries(documents)
    .map(([name, fields]) => {
      const patches = name === kind ? 'patches:\n  - file: patch.yaml\n' : '';
      return `kind: ${name}\n${fields}${patches}`;
    })
    .join('---\n');
  return judge({ text: template, fileName: file, files: { 'patch.yaml': text } });
}

/**
 * A patch must not be applied partly in silence: it reaches its targets unchanged, is refused by name, or warns about
 * skipped targets. Errors in the resulting config are reported before it is sent.
 */
async function howTaken(id, file, text, kind) {
  const { spec, violations: found, warnings } = await patchVerdict(file, text, true, kind);
  checkPlaced(id, found);
  if (found.length > 0) return { got: 'refused', note: saying(found) };
  const [patch] = { Cluster: spec.patches, ControlPlane: spec.controlPlane.patches }[kind];
  const isSaid = warnings.some(({ code }) => code === 'PATCH_WORKERS_ONLY');
  const isWhole = patch.content === text && (patch.workersOnly !== true || isSaid);
  return { got: isWhole ? 'taken whole' : 'taken by half', note: '' };
}

async function runPatches() {
  const folder = join(cases, 'patches');
  if (!existsSync(folder)) return;
  for (const [file, , omni, managed] of rowsOf(join(folder, 'INDEX.md'), /^\d+-.*\.ya?ml$/)) {
    const text = readFileSync(join(folder, file), 'utf8');
    const id = `patches/${file.split('-')[0]}`;
    const general = await patchVerdict(file, text, false);
    record(id, omni, general.spec ? 'accept' : 'refuse', saying(general.violations));
    checkPlaced(id, general.violations);
    const hosted = managed.replaceAll('*', '');
    const expected = { accept: 'accept', reserved: 'refuse', invalid: 'refuse' }[hosted];
    if (expected === undefined) {
      for (const kind of ['Cluster', 'ControlPlane']) {
        const { got, note } = await howTaken(id, file, text, kind);
        record(`${id} in ${kind}`, got === 'refused' ? got : 'taken whole', got, note);
      }
      continue;
    }
    const own = await patchVerdict(file, text, true, file.includes('worker') ? 'Workers' : 'ControlPlane');
    checkPlaced(id, own.violations);
    record(
      id,
      `${expected} (managed)`,
      `${own.spec ? 'accept' : 'refuse'} (managed)`,
      saying(own.violations),
    );
    if (expected === 'accept' && !own.spec) {
      // A patch that is refused on managed machines must still be allowed on the tenant's own.
      const workers = await patchVerdict(file, text, true, 'Workers');
      const isReserved = workers.violations.some(({ code }) => code === 'PATCH_RESERVED_FIELD');
      record(`${id} on workers`, 'accept', isReserved ? 'refuse' : 'accept', saying(workers.violations));
    }
  }
}

/** Checks both the version-pair rows and the described scenarios. */
function runVersions() {
  const path = join(cases, 'versions.md');
  if (!existsSync(path)) return;
  let kind = 'talos';
  for (const line of readFileSync(path, 'utf8').split('\n')) {
    if (line.startsWith('## ')) kind = line.includes('Kubernetes') ? 'kubernetes' : 'talos';
    const cells = line
      .split('|')
      .slice(1, -1)
      .map((cell) => cell.trim());
    const [id = '', step] = cells;
    if (!/^V\d+$/.test(id)) continue;
    const judged = checkVersionRow(kind, cells);
    if (judged === undefined) notRun.push(`${id} (${step})`);
    else record(id, judged.expected, judged.got, judged.note);
  }
}

await runTemplates();
runVersions();
await runPatches();

const differing = results.filter(({ expected, got }) => expected !== got);
for (const { id, expected, got, note } of differing) {
  const mark = argued.has(id) ? 'argued ' : 'DIFFERS';
  if (mark === 'DIFFERS' || verbose)
    console.log(`${mark} ${id}: expected ${expected}, got ${got}${note ? `\n      ${note}` : ''}`);
}
const open = differing.filter(({ id }) => !argued.has(id));
const stale = [...argued].filter(
  (id) => /^(templates|patches|V)/.test(id) && !differing.some((one) => one.id === id),
);
console.log(
  `${results.length} results: ${results.length - differing.length} match, ${differing.length - open.length} documented differences, ${open.length} unexpected differences.`,
);
if (notRun.length > 0) {
  console.log(`${notRun.length} checks were not run${verbose ? ':' : ' (--verbose lists them).'}`);
  if (verbose) notRun.forEach((one) => console.log(`  ${one}`));
}
if (stale.length > 0) console.log(`Documented differences that no longer occur: ${stale.join(', ')}`);
console.log(`${results.length - open.length} passed, ${open.length} failed`);
process.exit(open.length === 0 ? 0 : 1);
