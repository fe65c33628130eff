import { useQuery } from '@tanstack/react-query';
import { useEffect, useRef, useState } from 'react';
import { Link, useNavigate, useParams } from 'react-router';
import { ORIGIN, RESTORE_PARAMS, type Origin } from '../../api/backups';
import type { Schemas } from '../../api/client';
import { rowsSoFar } from '../../api/paging';
import { useMay, useRefusals } from '../../api/permissions';
import type { Violation } from '../../api/problem';
import { optionsQuery, type Draft, classesQuery } from '../../api/templates';
import { quotaQuery } from '../../api/tenant';
import { usePrincipal } from '../../shell/session-gate';
import { Command } from '../../ui/copy';
import { Notice } from '../../ui/notice';
import { Loading, Page } from '../../ui/page';
import { useUrlState } from '../../ui/use-url-state';
import { defaultClassOf } from '../machines/machine-classes';
import { SupportWarnings } from '../releases/support-ends';
import { beginFrom } from './backup-field';
import { Outcome } from './effects';
import { Examples } from './examples';
import { Fold } from '../../ui/fold';
import { Missing } from './missing';
import { STARTERS } from './starters';
import { SyncButton, useSync, type Sync } from './sync-button';
import { TemplateEditor } from './template-editor';
import { TemplateForm } from './template-form';
import { writeField, writeValue, readField, addWorkers, minorName } from './template-text';
import { useDraftGuard } from './use-draft-guard';
import { useKeptDraft } from './use-kept-draft';
import { syncable, usePreview, type Validation } from './use-preview';
import { Workbench } from './workbench';
import { HidesTemplate } from '../../ui/problem-notice';

/** True if the URL specifies a backup to restore. */
const isOrigin = (url: Partial<Origin>): url is Origin => ORIGIN.every((name) => url[name] !== undefined);

const NAME = { kind: 'Cluster', path: ['name'] } as const;
const TALOS = { kind: 'Cluster', path: ['talos', 'version'] } as const;
const KUBERNETES = { kind: 'Cluster', path: ['kubernetes', 'version'] } as const;
const MANAGED = { kind: 'ControlPlane', path: ['managed', 'enabled'] } as const;
const SIZE = { kind: 'ControlPlane', path: ['managed', 'size'] } as const;
const METRICS_SERVER = { kind: 'Cluster', path: ['features', 'metricsServer'] } as const;

type Versions = Schemas['Options']['defaultVersions'];

/** Follows the minor versions of the installation's defaults, which can differ from those of the bundled templates. */
const withVersions = (text: string, versions: Versions | undefined): string =>
  versions === undefined
    ? text
    : writeField(
        writeField(text, TALOS, minorName(versions.talosVersion)),
        KUBERNETES,
        minorName(versions.kubernetesVersion),
      );

const withSize = (text: string, size: string | undefined): string =>
  size === undefined ? text : writeField(text, SIZE, size);

/** The beginning of a new cluster's name: its tenant's, or one that the caller's prefix allows. */
function useNameStem(tenant: string): string {
  const prefix = usePrincipal().clusters?.find((one) => one.endsWith('*'));
  return prefix?.replace('*', 'new') ?? tenant.slice(0, 30).replace(/-+$/, '');
}

/** Names the cluster, and turns metrics-server on where it can run. */
function withDefaults(text: string, stem: string, options: Schemas['Options'] | undefined): string {
  const name = (readField(text, NAME) ?? '').replace(/^demo(?=-|$)/, stem);
  const named = writeField(text, NAME, name);
  const hasMetrics = readField(text, MANAGED) === 'true' && options?.metricsServerNotice === undefined;
  return withVersions(hasMetrics ? writeValue(named, METRICS_SERVER, true) : named, options?.defaultVersions);
}

/** Increments a name's suffix: demo, demo-2, demo-3. */
const nextName = (name: string): string =>
  name.replace(/(-(\d+))?$/, (_, __, count?: string) => `-${Number(count ?? 1) + 1}`);

const taken = (name: string): Violation => ({
  code: 'NAME_TAKEN',
  path: 'Cluster.name',
  reason: `Cluster ${name} already exists.`,
  remedy: 'Choose another name, or edit the existing cluster on its Config tab.',
});

export function CreatePage() {
  const { tenant = '' } = useParams();
  const refused = useRefusals(tenant)('cluster', 'create');
  // Roles that cannot create clusters cannot load the form's options either.
  return refused === undefined ? (
    <CreateWithDefaults tenant={tenant} />
  ) : (
    <Page title="New cluster" back={<Back tenant={tenant} />}>
      <Notice tone="idle">{refused}</Notice>
    </Page>
  );
}

const Back = ({ tenant }: { tenant: string }) => <Link to={`/t/${tenant}/clusters`}>Clusters</Link>;

/** An example or a backup adds fields that the form does not show. */
const showsYaml = (example: string | undefined, url: Partial<Origin>): boolean =>
  example !== undefined || isOrigin(url);

/** Whether more than the name was edited. */
const isBeyondName = (draft: Draft, begun: Draft): boolean =>
  writeField(draft.template, NAME, 'name') !== writeField(begun.template, NAME, 'name');

const DEFAULT_WORKERS = 2;

/** Adds workers of the smallest offered class, as far as the tenant's quota for it has room. */
function withWorkers(text: string, found: Schemas['MachineClass'] | undefined): string {
  const room = found?.quota ? found.quota.limit - found.quota.used : 0;
  return found === undefined || room < 1
    ? text
    : addWorkers(text, 'workers', found.name, Math.min(DEFAULT_WORKERS, room));
}

/** The first draft is written once, so it waits for the default versions and the machine classes. */
function CreateWithDefaults({ tenant }: { tenant: string }) {
  const { data: options, isFetched } = useQuery(optionsQuery);
  const mayList = useMay(tenant, 'machine-class', 'list');
  const machineClasses = useQuery({ ...classesQuery(tenant), staleTime: 0, enabled: mayList });
  return isFetched && (machineClasses.isFetchedAfterMount || !mayList) ? (
    <CreateCluster
      tenant={tenant}
      options={options}
      workerClass={defaultClassOf(rowsSoFar(machineClasses.data))}
    />
  ) : (
    <Page title="New cluster" back={<Back tenant={tenant} />}>
      <Loading />
    </Page>
  );
}

interface CreateProps {
  readonly tenant: string;
  readonly options: Schemas['Options'] | undefined;
  readonly workerClass: Schemas['MachineClass'] | undefined;
}

const MetricsNotice = ({ text, options }: { text: string; options: Schemas['Options'] | undefined }) =>
  options?.metricsServerNotice !== undefined &&
  readField(text, METRICS_SERVER) === 'true' && <Notice tone="warn">{options.metricsServerNotice}</Notice>;

/** Enter can be pressed before the preview has loaded. It then counts only if the draft stays the same, and is valid. */
function useCreateOnEnter(
  draft: Draft,
  { preview, violations, isPending }: Validation,
  create: Sync,
): () => void {
  const [entered, setEntered] = useState<{ draft: Draft }>();
  const handled = useRef(entered);
  const { mutate, isPending: isSent } = create;
  const valid = violations.length === 0 ? syncable(preview) : undefined;
  useEffect(() => {
    if (entered?.draft === draft && handled.current !== entered && !isPending) {
      handled.current = entered;
      if (valid !== undefined && !isSent) {
        mutate(valid);
      }
    }
  }, [entered, draft, isPending, valid, isSent, mutate]);
  return () => setEntered({ draft });
}

function CreateCluster({ tenant, options, workerClass }: CreateProps) {
  const navigate = useNavigate();
  const stem = useNameStem(tenant);
  const [{ template: chosen, size, ...url }, choose] = useUrlState(['template', ...RESTORE_PARAMS]);
  const starter = STARTERS.find(({ name }) => name === chosen) ?? STARTERS[0];
  const [begun, setBegun] = useState<Draft>(() => ({
    template: isOrigin(url)
      ? beginFrom(withSize(starter?.text ?? '', size), url)
      : withWorkers(
          withDefaults(starter?.text ?? '', stem, options),
          chosen === undefined ? workerClass : undefined,
        ),
    files: {},
  }));
  const [draft, write] = useState(begun);
  useKeptDraft(draft, write);
  const [isYamlOpen, setYamlOpen] = useState(showsYaml(chosen, url));
  const begin = (template: string): void => {
    const next = { template, files: {} };
    setBegun(next);
    write(next);
  };
  const answered = usePreview(tenant, draft, true);
  const { preview } = answered;
  const name = preview?.cluster ?? '';
  const create = useSync(tenant, draft, () => navigate(`/t/${tenant}/clusters/${name}`));
  const { data: quota } = useQuery({ ...quotaQuery(tenant), enabled: useMay(tenant, 'quota', 'get') });
  const exists = preview?.exists === true && !create.isPending && !create.isSuccess;
  // If the default name is taken and the draft is unedited, try the next name.
  if (exists && draft === begun && create.isIdle) {
    begin(writeField(draft.template, NAME, nextName(name)));
  }
  // Report a name conflict instead of previewing changes to the existing cluster.
  const validation = exists ? { ...answered, preview: undefined, violations: [taken(name)] } : answered;
  const { violations } = validation;
  const createSoon = useCreateOnEnter(draft, validation, create);
  useDraftGuard(isBeyondName(draft, begun), create);

  return (
    <Page title="New cluster" back={<Back tenant={tenant} />}>
      <Workbench
        buttons={<SyncButton sync={create} validation={validation}>{`Create ${name}`}</SyncButton>}
        preview={
          <>
            <Missing tenant={tenant} draft={draft} write={write} validation={validation} />
            <HidesTemplate value={!isYamlOpen}>
              <Outcome validation={validation} failure={create.error} />
            </HidesTemplate>
            <SupportWarnings
              warnings={validation.warnings}
              tenant={tenant}
              talos={readField(draft.template, TALOS) ?? ''}
              kubernetes={readField(draft.template, KUBERNETES) ?? ''}
            />
            <MetricsNotice text={draft.template} options={options} />
            {quota !== undefined && (
              <p className="q-dim q-number">
                <Link to={`/t/${tenant}/quota`}>Quota</Link> used: {quota.clusters.used} of{' '}
                {quota.clusters.limit} clusters, {quota.machines.used} of {quota.machines.limit} machines
              </p>
            )}
            <Command>{`quorate template sync -f ${name || 'cluster'}.yaml --wait`}</Command>
          </>
        }
      >
        <TemplateForm
          tenant={tenant}
          text={draft.template}
          setText={(template) => write({ ...draft, template })}
          violations={violations}
          onEnter={createSoon}
        />
        <Examples
          chosen={chosen}
          pressed={starter}
          isEdited={draft.template !== begun.template}
          choose={({ name: template, text }) => {
            choose({ ...Object.fromEntries(RESTORE_PARAMS.map((param) => [param, undefined])), template });
            begin(withDefaults(text, stem, options));
          }}
        />
        <Fold title="Edit as YAML" opens={showsYaml(chosen, url)} onToggle={setYamlOpen}>
          <TemplateEditor label="Template" draft={draft} write={write} validation={validation} />
        </Fold>
      </Workbench>
    </Page>
  );
}
