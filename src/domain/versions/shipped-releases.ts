/**
 * The catalog of Talos releases shipped with Quorate. Any Kubernetes patch release in a Talos minor's range
 * is accepted. Source: tags, changelogs and the compatibility package of siderolabs/talos.
 */
import type { ReleaseCatalogue, TalosMinor, TalosRelease, UpgradeCaution } from './release';
import { talosHas } from './talos-capabilities';

const MINORS: readonly TalosMinor[] = [
  { minor: '1.8', releasedOn: '2024-09-23', kubernetes: { min: '1.26', max: '1.31' } },
  { minor: '1.9', releasedOn: '2024-12-17', kubernetes: { min: '1.27', max: '1.32' } },
  { minor: '1.10', releasedOn: '2025-04-30', kubernetes: { min: '1.28', max: '1.33' } },
  { minor: '1.11', releasedOn: '2025-09-01', kubernetes: { min: '1.29', max: '1.34' } },
  { minor: '1.12', releasedOn: '2025-12-22', kubernetes: { min: '1.30', max: '1.35' } },
  { minor: '1.13', releasedOn: '2026-04-27', kubernetes: { min: '1.31', max: '1.36' } },
  {
    minor: '1.14',
    releasedOn: '2026-09-03',
    kubernetes: { min: '1.32', max: '1.37', documentedMin: '1.33' },
  },
];

/** Talos version, release date, default Kubernetes version, etcd version. */
type Row = readonly [string, string, string, string];

// prettier-ignore
const ROWS: readonly Row[] = [
  ['1.8.0', '2024-09-23', '1.31.1', '3.5.16'],
  ['1.8.1', '2024-10-08', '1.31.1', '3.5.16'],
  ['1.8.2', '2024-10-28', '1.31.2', '3.5.16'],
  ['1.8.3', '2024-11-13', '1.31.2', '3.5.16'],
  ['1.8.4', '2024-12-12', '1.31.4', '3.5.17'],
  ['1.9.0', '2024-12-17', '1.32.0', '3.5.17'],
  ['1.9.1', '2024-12-26', '1.32.0', '3.5.17'],
  ['1.9.2', '2025-01-16', '1.32.0', '3.5.17'],
  ['1.9.3', '2025-01-28', '1.32.1', '3.5.18'],
  ['1.9.4', '2025-02-13', '1.32.2', '3.5.18'],
  ['1.9.5', '2025-03-12', '1.32.3', '3.5.19'],
  ['1.9.6', '2025-05-05', '1.32.4', '3.5.21'],
  ['1.10.0', '2025-04-30', '1.33.0', '3.5.21'],
  ['1.10.1', '2025-05-07', '1.33.0', '3.5.21'],
  ['1.10.2', '2025-05-16', '1.33.0', '3.5.21'],
  ['1.10.3', '2025-05-29', '1.33.1', '3.5.21'],
  ['1.10.4', '2025-06-11', '1.33.1', '3.5.21'],
  ['1.10.5', '2025-07-03', '1.33.2', '3.5.21'],
  ['1.10.6', '2025-07-31', '1.33.3', '3.5.21'],
  ['1.10.7', '2025-08-26', '1.33.4', '3.5.21'],
  ['1.10.8', '2025-11-18', '1.33.6', '3.5.21'],
  ['1.10.9', '2025-12-23', '1.33.6', '3.5.26'],
  ['1.11.0', '2025-09-01', '1.34.0', '3.6.4'],
  ['1.11.1', '2025-09-08', '1.34.0', '3.6.4'],
  ['1.11.2', '2025-09-25', '1.34.1', '3.6.4'],
  ['1.11.3', '2025-10-15', '1.34.1', '3.6.5'],
  ['1.11.4', '2025-11-06', '1.34.1', '3.6.5'],
  ['1.11.5', '2025-11-06', '1.34.1', '3.6.5'],
  ['1.11.6', '2025-12-16', '1.34.1', '3.6.5'],
  ['1.12.0', '2025-12-22', '1.35.0', '3.6.7'],
  ['1.12.1', '2026-01-05', '1.35.0', '3.6.7'],
  ['1.12.2', '2026-01-21', '1.35.0', '3.6.7'],
  ['1.12.3', '2026-02-07', '1.35.0', '3.6.7'],
  ['1.12.4', '2026-02-12', '1.35.0', '3.6.7'],
  ['1.12.5', '2026-03-06', '1.35.2', '3.6.8'],
  ['1.12.6', '2026-03-19', '1.35.2', '3.6.8'],
  ['1.12.7', '2026-04-24', '1.35.4', '3.6.9'],
  ['1.12.8', '2026-05-22', '1.35.4', '3.6.11'],
  ['1.12.9', '2026-06-19', '1.35.4', '3.6.11'],
  ['1.12.10', '2026-07-16', '1.35.4', '3.6.11'],
  ['1.12.11', '2026-08-05', '1.35.4', '3.6.11'],
  ['1.13.0', '2026-04-27', '1.36.0', '3.6.9'],
  ['1.13.1', '2026-05-12', '1.36.0', '3.6.11'],
  ['1.13.2', '2026-05-12', '1.36.0', '3.6.11'],
  ['1.13.3', '2026-05-25', '1.36.1', '3.6.11'],
  ['1.13.4', '2026-06-09', '1.36.1', '3.6.12'],
  ['1.13.5', '2026-06-22', '1.36.2', '3.6.12'],
  ['1.13.6', '2026-07-09', '1.36.2', '3.6.12'],
  ['1.13.7', '2026-07-21', '1.36.2', '3.6.12'],
  ['1.13.8', '2026-08-04', '1.36.2', '3.6.12'],
  ['1.13.9', '2026-08-18', '1.36.3', '3.6.12'],
  ['1.13.10', '2026-09-03', '1.36.3', '3.6.14'],
  ['1.13.11', '2026-10-01', '1.36.3', '3.6.14'],
  ['1.13.12', '2026-10-21', '1.36.3', '3.6.14'],
  ['1.13.13', '2026-11-26', '1.36.3', '3.6.14'],
  ['1.13.14', '2026-12-17', '1.36.3', '3.6.14'],
  ['1.14.0-rc.1', '2026-08-14', '1.37.0-rc.0', '3.7.1'],
  ['1.14.0', '2026-09-03', '1.37.0', '3.7.1'],
  ['1.14.1', '2026-09-15', '1.37.0', '3.7.1'],
  ['1.14.2', '2026-09-29', '1.37.1', '3.7.1'],
  ['1.14.3', '2026-10-15', '1.37.1', '3.7.2'],
  ['1.14.4', '2026-10-16', '1.37.1', '3.7.2'],
  ['1.14.5', '2026-10-26', '1.37.1', '3.7.3'],
  ['1.14.6', '2026-11-11', '1.37.1', '3.7.3'],
  ['1.14.7', '2026-11-24', '1.37.1', '3.7.4'],
  ['1.14.8', '2026-12-09', '1.37.1', '3.7.4'],
  ['1.14.9', '2026-12-21', '1.37.1', '3.7.5'],
];

const WITHDRAWN: Readonly<Record<string, { reason: string; use: string }>> = {
  '1.13.1': { reason: 'publishing failed and the release was pulled the same day', use: '1.13.2' },
};

const UPGRADE_BUG = 'upgrades from it can hang (siderolabs/talos#10163)';
const BOOT_BUG =
  'with workload isolation, every boot takes up to three minutes longer (siderolabs/talos#14374); fixed in 1.14.2';
const CAUTIONS: Readonly<Record<string, string>> = {
  '1.9.0': UPGRADE_BUG,
  '1.9.1': UPGRADE_BUG,
  '1.9.2': UPGRADE_BUG,
  '1.10.0': 'containerd may crash and incomplete configs are accepted; fixed in 1.10.1',
  '1.11.4': 'superseded the same day by 1.11.5',
  '1.12.2': 'its kernel breaks the BPF programs of some Cilium releases',
  '1.13.2':
    'with Kubernetes 1.35, a scheduler config can crash the scheduler (siderolabs/talos#13350); use 1.13.4 or later',
  '1.13.3':
    "an integer in the scheduler's config stops all static pods (siderolabs/talos#13445); fixed in 1.13.4",
  '1.14.0': BOOT_BUG,
  '1.14.1': BOOT_BUG,
};

const MAINTENANCE_FLAW =
  'anyone on the network of a linked machine without a config can become its admin; fixed in 1.14.8';
const NOCLOUD_BUG =
  'a new machine on Proxmox or KubeVirt can hang at boot (siderolabs/talos#14567); fixed in 1.13.13 and 1.14.5';

function cautionOf(version: string): string {
  const mayHang = talosHas('mountsMetadataVolume', version) && !talosHas('readsMetadataSafely', version);
  return [
    CAUTIONS[version] ?? [],
    talosHas('bindsMaintenanceToLink', version) ? [] : MAINTENANCE_FLAW,
    mayHang ? NOCLOUD_BUG : [],
  ]
    .flat()
    .join('. Also, ');
}

const UPGRADE_CAUTIONS: Readonly<Record<string, UpgradeCaution>> = {
  '1.13.8': {
    extension: 'siderolabs/iscsi-tools',
    reason:
      'iscsi-tools cannot read the iSCSI records of earlier releases, so Longhorn attaches no volume (siderolabs/extensions#1182)',
    remedy: 'Upgrade to v1.13.9 or later instead, which reads them.',
    fixedIn: '1.13.9',
  },
};

function toRelease([version, releasedOn, defaultKubernetes, etcd]: Row): TalosRelease {
  const withdrawn = WITHDRAWN[version];
  const caution = cautionOf(version);
  const upgradeCaution = UPGRADE_CAUTIONS[version];
  const facts = { version, releasedOn, defaultKubernetes, etcd };
  return {
    ...facts,
    ...(withdrawn && { withdrawn }),
    ...(caution && { caution }),
    ...(upgradeCaution && { upgradeCaution }),
  };
}

export const SHIPPED_RELEASES: ReleaseCatalogue = { releases: ROWS.map(toRelease), minors: MINORS };
