/** The etcd and Kubernetes packages: how to recognize their programs and download their releases. */
import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import { STATIC_PODS } from '../config/node-config';
import { isSupportedEtcd } from '../etcd/real-etcd';
import type { BinarySettings } from './binary-settings';
import { downloadFile, type Transfer } from './download-file';

type Platform = Pick<BinarySettings, 'os' | 'arch'>;

export interface BinaryPackage {
  readonly project: 'kubernetes' | 'etcd';
  readonly title: string;
  readonly programs: readonly string[];
  /** Optional programs, cached if the source has them. */
  readonly tools: readonly string[];
  readonly condaSpec: string;
  /** Where it is fetched from, in order of preference. */
  readonly sources: readonly ('conda-forge' | 'download')[];
  /** Checks the output of `--version`. */
  accepts(output: string): boolean;
  /** The operating systems for which there is an official release. */
  readonly systems: readonly string[];
  /** Puts the programs of the official release into `dir`. */
  download(baseUrl: string, platform: Platform, dir: string, transfer: Transfer): Promise<void>;
}

export const kubernetesPackage = (version: string): BinaryPackage => ({
  project: 'kubernetes',
  title: `Kubernetes ${version}`,
  programs: STATIC_PODS,
  tools: [],
  condaSpec: `kubernetes-server==${version}`,
  sources: ['conda-forge', 'download'],
  accepts: (output) => output.trim() === `Kubernetes v${version}`,
  systems: ['linux'],
  async download(baseUrl, { arch }, dir, transfer) {
    for (const name of STATIC_PODS) {
      const url = `${baseUrl}/v${version}/bin/linux/${arch}/${name}`;
      await downloadFile(url, `${url}.sha256`, path.join(dir, name), transfer);
    }
  },
});

const ETCD_RELEASE = 'v3.5.21';

export const ETCD_PACKAGE: BinaryPackage = {
  project: 'etcd',
  title: 'etcd',
  programs: ['etcd'],
  tools: ['etcdctl', 'etcdutl'],
  condaSpec: 'etcd>=3.4',
  // conda-forge has only etcd 3.4.
  sources: ['download', 'conda-forge'],
  accepts: isSupportedEtcd,
  systems: ['linux', 'darwin'],
  async download(baseUrl, { os, arch }, dir, transfer) {
    const release = `${baseUrl}/${ETCD_RELEASE}`;
    // The tar of macOS also unpacks zip files.
    const name = `etcd-${ETCD_RELEASE}-${os}-${arch}.${os === 'darwin' ? 'zip' : 'tar.gz'}`;
    await downloadFile(`${release}/${name}`, `${release}/SHA256SUMS`, path.join(dir, name), transfer);
    await promisify(execFile)('tar', ['-xf', name, '--strip-components=1', '--no-same-owner'], { cwd: dir });
  },
};
