/** Describes each feature of a template. Its key, its schema, printing, previews and its effect on machines derive from here. */
import type { ClusterFeatures } from '../clusters/cluster-spec';
import { AUDIT_POLICY_NAMES } from '../logs/audit-policies';
import { MAX_SERVICE_ADDRESSES } from '../service-addresses/address-range';
import type { Fields } from '../yaml/fields';
import {
  readAuditLog,
  readBackupInterval,
  readDiskEncryption,
  readKonnectivity,
  readMetricsServer,
  readWorkloadIdentity,
  type FeatureContext,
} from './read/feature-readers';
import { readAuthorizedNetworks } from './read/read-authorized-networks';
import { readServiceAddresses } from './read/read-service-addresses';

export type FeatureName = keyof ClusterFeatures;

interface FeatureRules<Value> {
  /** Reads and checks the value; undefined if the template sets none. */
  readonly read: (fields: Fields, context: FeatureContext) => Value | undefined;
  /** Its JSON Schema, for editors. */
  readonly schema: object;
  /** What its key means without a value. Null if that needs no explanation. */
  readonly whenBlank: string | null;
  /** What a preview shows if the template sets no value. Null if that depends on the cluster. */
  readonly whenAbsent: boolean | number | string | null;
  /** Setting `whenAbsent` differs from setting nothing, so an export keeps it, and a preview tells the two apart. */
  readonly isExplicit: boolean;
  /**
   * A change of `machines` starts the platform's pending work too. So does one of the `controlPlaneConfig`, which is
   * also restored if that config fails.
   */
  readonly changes: 'nothing' | 'machines' | 'controlPlaneConfig';
  /** A template may differ from a standby in it, because it changes no control-plane machine. */
  readonly allowsStandby: boolean;
}

export const FEATURES = {
  diskEncryption: {
    read: readDiskEncryption,
    schema: { type: 'boolean', description: 'Encrypts STATE and EPHEMERAL. Needs SideroLink.' },
    whenBlank: 'disks are not encrypted',
    whenAbsent: false,
    isExplicit: false,
    changes: 'machines',
    allowsStandby: false,
  },
  enableWorkloadProxy: {
    read: (fields) => fields.flag('enableWorkloadProxy'),
    schema: { type: 'boolean', description: 'Has no effect.' },
    whenBlank: null,
    whenAbsent: false,
    isExplicit: false,
    changes: 'machines',
    allowsStandby: false,
  },
  useEmbeddedDiscoveryService: {
    read: (fields) => fields.flag('useEmbeddedDiscoveryService'),
    schema: { type: 'boolean', description: 'Moves the cluster to the built-in discovery service.' },
    whenBlank: null,
    whenAbsent: false,
    isExplicit: false,
    changes: 'machines',
    allowsStandby: false,
  },
  disablePublicDiscoveryService: {
    read: (fields) => fields.flag('disablePublicDiscoveryService'),
    schema: { type: 'boolean', description: 'Forbids the public discovery service.' },
    whenBlank: null,
    whenAbsent: false,
    isExplicit: true,
    changes: 'machines',
    allowsStandby: false,
  },
  konnectivity: {
    read: readKonnectivity,
    schema: {
      type: 'boolean',
      description:
        'A managed API server reaches its workers through their agents. Hidden control planes require it.',
    },
    whenBlank: 'the default from the creation of the cluster applies',
    whenAbsent: null,
    isExplicit: true,
    changes: 'controlPlaneConfig',
    allowsStandby: false,
  },
  deletionProtection: {
    read: (fields) => fields.flag('deletionProtection'),
    schema: { type: 'boolean', description: 'Refuses requests to delete the cluster.' },
    whenBlank: 'the template does not protect the cluster from deletion',
    whenAbsent: null,
    isExplicit: true,
    changes: 'nothing',
    allowsStandby: true,
  },
  authorizedNetworks: {
    read: readAuthorizedNetworks,
    schema: {
      type: 'array',
      description: 'The only IP addresses and CIDRs that may reach the Kubernetes API.',
      items: { type: 'string' },
      minItems: 1,
    },
    whenBlank: null,
    whenAbsent: 'every address',
    isExplicit: true,
    changes: 'nothing',
    allowsStandby: true,
  },
  auditLog: {
    read: readAuditLog,
    schema: {
      enum: AUDIT_POLICY_NAMES,
      description: 'Collects the Kubernetes audit log of a managed cluster.',
    },
    whenBlank: 'no audit log is collected',
    whenAbsent: 'off',
    isExplicit: true,
    changes: 'controlPlaneConfig',
    allowsStandby: false,
  },
  workloadIdentity: {
    read: readWorkloadIdentity,
    schema: {
      type: 'boolean',
      description: 'Gives service-account tokens a public issuer. Cannot be turned off.',
    },
    whenBlank: 'workload identity is off',
    whenAbsent: false,
    isExplicit: false,
    changes: 'controlPlaneConfig',
    allowsStandby: false,
  },
  metricsServer: {
    read: readMetricsServer,
    schema: {
      type: 'boolean',
      description: 'Runs metrics-server in a managed cluster, for kubectl top and pod autoscaling.',
    },
    whenBlank: 'Quorate does not run metrics-server',
    whenAbsent: false,
    isExplicit: false,
    changes: 'machines',
    allowsStandby: true,
  },
  serviceAddresses: {
    read: (fields, context) => readServiceAddresses(fields, context).serviceAddresses,
    schema: {
      type: 'integer',
      description:
        "How many addresses a managed cluster gets for its load balancers, from its workers' provider.",
      minimum: 0,
      maximum: MAX_SERVICE_ADDRESSES,
    },
    whenBlank: 'the cluster has no service addresses, and any that it had are released',
    whenAbsent: 0,
    isExplicit: false,
    changes: 'nothing',
    allowsStandby: true,
  },
  enableNodeAuditSkip: {
    read: (fields) => fields.flag('enableNodeAuditSkip'),
    schema: { type: 'boolean', description: 'Has no effect.' },
    whenBlank: null,
    whenAbsent: false,
    isExplicit: false,
    changes: 'machines',
    allowsStandby: false,
  },
  backupIntervalSeconds: {
    read: readBackupInterval,
    schema: {
      type: 'object',
      properties: {
        interval: { type: ['string', 'integer'], description: '5m to 24h, or 0 for no backups.' },
      },
      additionalProperties: false,
    },
    whenBlank: 'the default backup interval applies',
    whenAbsent: null,
    isExplicit: true,
    changes: 'nothing',
    allowsStandby: true,
  },
} satisfies { readonly [Name in FeatureName]: FeatureRules<ClusterFeatures[Name]> };

export const FEATURE_NAMES = Object.keys(FEATURES) as readonly FeatureName[];

/** The names of the features whose rules match. */
export type FeatureWhere<Rules> = {
  [Name in FeatureName]: (typeof FEATURES)[Name] extends Rules ? Name : never;
}[FeatureName];

export const keyOfFeature = (name: FeatureName): string =>
  name === 'backupIntervalSeconds' ? 'backupConfiguration' : name;

/** The features that are set, and whose rules match. */
export function pickFeatures(
  features: ClusterFeatures,
  matches: (rules: FeatureRules<unknown>) => boolean,
): Partial<ClusterFeatures> {
  const names = FEATURE_NAMES.filter((name) => features[name] !== undefined && matches(FEATURES[name]));
  return Object.fromEntries(names.map((name) => [name, features[name]]));
}
