/** Names for the REST API's types, which `npm run setup` generates from docs/reference/openapi.json. */
import type { components } from '../../generated/api';

type Schemas = components['schemas'];

export type AuditRow = Schemas['AuditRow'];
export type AuditVerdict = Schemas['AuditVerdict'];
export type Backup = Schemas['Backup'];
export type ClusterCheck = Schemas['ClusterCheck'];
export type ClusterLogs = Schemas['ClusterLogs'];
export type ClusterMetrics = Schemas['ClusterMetrics'];
export type FleetMetrics = Schemas['FleetMetrics'];
export type Usage = Schemas['Usage'];
export type BackupBucket = NonNullable<Schemas['BackupBucket']['bucket']>;
export type BackupDownload = Schemas['BackupDownload'];
export type Caller = Schemas['Caller'];
export type CheckedTemplate = Schemas['CheckedTemplate'];
export type Cluster = Schemas['Cluster'];
export type ClusterMachine = Schemas['ClusterMachine'];
export type ClusterUpgrades = Schemas['ClusterUpgrades'];
export type Condition = Schemas['Condition'];
export type Event = Schemas['Event'];
export type Explain = Schemas['Explain'];
export type ExportedTemplate = Schemas['ExportedTemplate'];
export type Hold = Schemas['Hold'];
export type JoinToken = Schemas['JoinTokenSummary'];
export type KernelLog = Schemas['KernelLog'];
export type MachineJoin = Schemas['MachineJoin'];
export type MachineJoinToken = Schemas['MachineJoinToken'];
export type Machine = Schemas['Machine'];
export type MachineClass = Schemas['MachineClass'];
export type Operation = Schemas['Operation'];
export type OperationStep = Operation['steps'][number];
export type Options = Schemas['Options'];
export type PreviewGroup = SyncPreview['groups'][number];
export type Provider = Schemas['Provider'];
export type ProviderAgent = Schemas['ProviderAgent'];
export type RenderedTemplate = Schemas['RenderedTemplate'];
export type ConvertedTemplate = Schemas['ConvertedTemplate'];
export type Replacement = Schemas['Replacement'];
export type RoleBinding = Schemas['RoleBinding'];
export type StuckObject = Schemas['StuckObject'] & Partial<Pick<Schemas['StuckAnywhere'], 'tenant'>>;
export type SupportConsent = Schemas['SupportConsent'];
export type SupportSession = Schemas['SupportSession'];
export type SyncPreview = Schemas['SyncPreview'];
export type SyncedTemplate = Schemas['SyncedTemplate'];
export type TemplateStatus = Schemas['TemplateStatus'];
export type Tenant = Schemas['Tenant'];
export type TimelineEntry = Schemas['TimelineEntry'];
export type Token = Schemas['Token'];
export type UpgradePlan = Schemas['UpgradePlan'];
export type UpgradeRun = Schemas['UpgradeRun'];
export type UpgradeTarget = Schemas['UpgradeTarget'];
export type Violation = Schemas['Violation'];

const FINAL_STATES: readonly Operation['state'][] = ['Succeeded', 'Failed', 'Superseded'];

export const isFinal = ({ state }: Operation): boolean => FINAL_STATES.includes(state);
