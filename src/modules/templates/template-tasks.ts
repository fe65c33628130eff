/** The CPU-heavy work on templates. Inputs and results are plain data, so that it can run in another thread. */
import { createHash } from 'node:crypto';
import type { ClusterSpec } from '../../domain/clusters/cluster-spec';
import { differsOnlyInFormat } from '../../domain/clusters/differs-in-format';
import type { ManagedDefaults } from '../../domain/clusters/installation-profile';
import { refuseEtcdDowngrade } from '../../domain/clusters/refuse-etcd-downgrade';
import { renderResources } from '../../domain/clusters/render-resources';
import { refuseTurningOff } from '../../domain/konnectivity/refuse-turning-off';
import { listNetworks, networkOf, type TargetNetwork } from '../../domain/network/configured-networks';
import { warnOfKeptImages } from '../../domain/schematic/list-image-changes';
import { manifestConsequences } from '../../domain/preview/manifest-consequences';
import { startOfChange } from '../../domain/versions/talos-return';
import { previewConfigs } from '../../domain/preview/preview-configs';
import { hasUnsentText, reduceFindings, reduceGroups } from '../../domain/preview/reduced-preview';
import type { ReleaseCatalogue } from '../../domain/versions/release';
import { checkKernelArgs } from '../../domain/schematic/check-kernel-args';
import type { Violation } from '../../domain/shared/errors';
import { checkContents } from '../../domain/templates/check-contents';
import { checkResults } from '../../domain/templates/check-results';
import type { ConversionTarget } from '../../domain/templates/convert/conversion-target';
import {
  convertToManaged,
  type Conversion,
  type ManagedOptions,
} from '../../domain/templates/convert/convert-to-managed';
import { canRenderConfigs } from '../../domain/templates/independent-errors';
import { nearestPlace } from '../../domain/templates/nearest-place';
import {
  parseTemplate,
  type ParsedTemplate,
  type TemplateInput,
} from '../../domain/templates/parse-template';
import { printTemplate, type PrintedTemplate } from '../../domain/templates/print-template';
import { warnOfAddOns } from '../../domain/templates/warn-of-add-ons';
import { withInvisible } from '../../domain/yaml/find-invisible';
import type { StoredCluster, TemplateReview, TemplateSource } from './ports/template-compiler';
import { listClassVolumes } from '../../domain/storage/check-volumes';
import type { Place } from '../../domain/yaml/yaml-tree';

type SizedSource = TemplateSource & Pick<TemplateInput, 'sizes'>;

const parse = ({ template, ...rest }: SizedSource): ParsedTemplate =>
  parseTemplate({ ...rest, text: template, mayExist: true });

function compile(source: SizedSource): Omit<ParsedTemplate, 'locate'> & { readonly digest: string } {
  const { spec, draft, violations, warnings, places } = parse(source);
  const digest = createHash('sha256')
    .update(JSON.stringify([spec]))
    .digest('base64url');
  return { ...(spec && { spec }), ...(draft && { draft }), violations, warnings, places, digest };
}

interface ReviewInput {
  readonly source: TemplateSource;
  readonly spec: ClusterSpec;
  /** The errors with which the spec was read. */
  readonly errors?: readonly Violation[];
  readonly catalogue: ReleaseCatalogue;
  readonly stored?: StoredCluster | undefined;
  /** What the stored cluster took from the installation, or what a new one would take. */
  readonly defaults: ManagedDefaults;
  readonly withDiffs?: boolean;
}

async function review(input: ReviewInput): Promise<TemplateReview> {
  const { source, spec, stored } = input;
  const full = await reviewChange(input, stored?.spec);
  if (source.isReduced !== true || stored === undefined) {
    return full;
  }
  const mayQuote = findingsOf(full).length > 0 && hasUnsentText(stored.spec, spec);
  const own = findingsOf(mayQuote ? await reviewChange({ ...input, withDiffs: false }, undefined) : full);
  return {
    ...full,
    contents: reduceFindings(full.contents, own),
    images: reduceFindings(full.images, own),
    configs: reduceFindings(full.configs, own),
    warnings: reduceFindings(full.warnings, own),
    groups: reduceGroups(full.groups),
  };
}

const findingsOf = ({ contents, images, configs, warnings }: TemplateReview): Violation[] =>
  [contents, images, configs, warnings].flat();

async function reviewChange(
  { source, spec, errors = [], catalogue, stored, defaults, withDiffs }: ReviewInput,
  before: ClusterSpec | undefined,
): Promise<TemplateReview> {
  const {
    createdWithTalos: contractVersion = spec.talosVersion,
    konnectivityDefault,
    configRevision,
    bootstrappedAt = null,
  } = stored ?? {};
  // Parse the template again only if an error needs a line number.
  let parsed: ParsedTemplate | undefined;
  const locate = (path: string): Place | undefined =>
    (parsed ??= parse({ ...source, sizes: 'unknown' })).locate(path);
  const placed = (found: readonly Violation[]): Violation[] =>
    found.map((one) => ({ ...nearestPlace(locate, one.path), ...one }));
  const contents = placed([
    ...(await checkContents(spec, before)),
    ...refuseTurningOff(spec, defaults, stored),
  ]);
  // Rendering a template that is too large would take seconds, only to refuse it.
  if (!canRenderConfigs(errors) || contents.some(({ code }) => code === 'CONTENT_TOO_LARGE')) {
    const nothing = {
      images: [],
      configs: [],
      warnings: [],
      groups: [],
      objects: [],
      possibleOwners: [],
      networks: [],
      volumes: [],
    };
    return { ...nothing, contents, isFormatOnly: false, keepsSubnets: true };
  }
  const isShown = withDiffs === true && errors.length === 0;
  const configs = checkResults(spec, {
    locate,
    contractVersion,
    before,
    isRunning: bootstrappedAt !== null,
    konnectivityDefault,
  });
  const kernelArgs = checkKernelArgs(spec, contractVersion, before);
  const etcd =
    before === undefined
      ? []
      : refuseEtcdDowngrade(startOfChange(before, spec), spec, {
          catalogue,
          createdWithTalos: contractVersion,
        });
  return {
    contents,
    ...reviewNetworks(spec, before),
    volumes: listClassVolumes(spec, contractVersion),
    images: placed([...etcd, ...kernelArgs.violations]),
    configs: withInvisible(placed(configs.violations), parsed?.warnings ?? []),
    warnings: placed([
      ...kernelArgs.warnings,
      ...configs.warnings,
      ...warnOfAddOns({ spec, ...defaults }, before),
      ...(before ? warnOfKeptImages(before, spec) : []),
    ]),
    groups: isShown
      ? previewConfigs({
          before: before && startOfChange(before, spec),
          after: spec,
          contractVersion,
          konnectivityDefault,
          configRevision,
        })
      : [],
    ...(errors.length === 0
      ? manifestConsequences(before?.manifests ?? [], spec.manifests, source.isReduced)
      : { objects: [], possibleOwners: [] }),
    isFormatOnly: isShown && before !== undefined && differsOnlyInFormat(before, spec),
  };
}

function reviewNetworks(
  spec: ClusterSpec,
  before: ClusterSpec | undefined,
): Pick<TemplateReview, 'networks' | 'keepsSubnets'> {
  const networks = listNetworks(spec);
  const subnetsOf = (all: readonly TargetNetwork[]): string =>
    JSON.stringify(networkOf(all, spec.controlPlane.name).subnets);
  const keepsSubnets = before !== undefined && subnetsOf(listNetworks(before)) === subnetsOf(networks);
  return { networks, keepsSubnets };
}

type ConvertInput = TemplateSource & ManagedOptions & { readonly target: ConversionTarget };

function convert({ template, provider, size, target, ...rest }: ConvertInput): Conversion {
  return convertToManaged({ ...rest, text: template }, { provider, size }, target);
}

/** `written` is the text of the cluster's latest sync, whose comments are kept. */
const print = ({ spec, written }: { spec: ClusterSpec; written?: string }): PrintedTemplate =>
  printTemplate(spec, written);

export const TEMPLATE_TASKS = { compile, review, convert, render: renderResources, print };
