import { SHIPPED_RELEASES } from '../../domain/releases/shipped-releases';
import { DEFAULT_VERSION_POLICY } from '../../domain/version/version-policy';
import type { VersionRules } from '../releases/version-rules';
import { DomainTemplateCompiler } from './domain-template-compiler';
import type { CompiledTemplate, TemplateVerdict } from './ports/template-compiler';

const rules = {
  contextForSpec: () =>
    Promise.resolve({
      catalogue: SHIPPED_RELEASES,
      policy: DEFAULT_VERSION_POLICY,
      managed: false,
      now: new Date('2026-09-10'),
    }),
};
const compiler = new DomainTemplateCompiler(rules as unknown as VersionRules);

const install = (fields: string): string =>
  `patches: [{name: p, inline: {machine: {install: {${fields}}}}}]\n`;
const ARGS = 'kernelArgs: [a=b]\n';
const UKI = install('grubUseUKICmdline: true');
const EXTRA = install('extraKernelArgs: [a=b]');
const REFUSED = ['error ControlPlane.kernelArgs:8'];
const WARNED = ['warning ControlPlane.kernelArgs:8'];

function compile(talos: string, fields: string): CompiledTemplate {
  const template = `kind: Cluster\nname: a\nkubernetes: {version: v1.33.4}\ntalos: {version: v${talos}}\n---\nkind: ControlPlane\nmachines: [5b9c1d1e-5a0f-4b1c-9a57-0d8a0c3a1f01]\n${fields}`;
  return compiler.compile({ template, fileName: 'a.yaml', files: {} });
}

const findings = ({ violations, warnings }: TemplateVerdict): string[] => [
  ...violations.map(({ path, line }) => `error ${path}:${line}`),
  ...warnings
    .filter(({ code }) => code === 'KERNEL_ARGS_IGNORED')
    .map(({ path, line }) => `warning ${path}:${line}`),
];

test.each([
  ['no arguments', '1.11.5', 'kernelArgs: []', []],
  ['arguments', '1.11.5', ARGS, REFUSED],
  ['arguments repeated in extraKernelArgs', '1.11.5', ARGS + EXTRA, []],
  ['arguments', '1.12.6', ARGS, []],
  ['arguments and the UKI command line off', '1.12.6', ARGS + install('grubUseUKICmdline: false'), REFUSED],
])('a new cluster with %s on Talos %s', async (_name, talos, fields, expected) => {
  expect(findings(await compiler.checkCreate('tenant', compile(talos, fields)))).toEqual(expected);
});

test.each([
  ['adds arguments', '', ARGS, REFUSED],
  ['adds arguments together with the patch', '', ARGS + UKI, REFUSED],
  ['adds arguments after the patch', UKI, ARGS + UKI, []],
  ['relies on extraKernelArgs', EXTRA, ARGS + EXTRA, REFUSED],
  ['keeps stored arguments', ARGS, ARGS, WARNED],
  ['adds the patch to stored arguments', ARGS, ARGS + UKI, []],
  ['removes arguments', ARGS, '', []],
])('a 1.13 cluster created with 1.11 %s', async (_name, before, after, expected) => {
  const verdict = await compiler.checkChange('tenant', {
    before: compile('1.13.9', before).spec,
    after: compile('1.13.9', after),
    createdWithTalos: '1.11.5',
    observedTalos: ['1.13.9'],
    kubernetesSpan: undefined,
    allowDowngrade: false,
  });
  expect(findings(verdict)).toEqual(expected);
});
