/** The etcd and Kubernetes packages: how to recognize their programs and download their releases. */
import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import { STATIC_PODS } from '../config/node-config';
import { isSupportedEtcd } from '../etcd/real-etcd';
import { downloadFile, type Transfer } from './download-file';

export interface BinaryPackage {
  readonly project: 'kubernetes' | 'etcd';
  readonly title: string;
  readonly programs: readonly string[];
  /** Optional programs, cached if the source has them. */
  readonly tools: readonly string[];
  readonly condaSpec: string;
  /** Checks the output of `--version`. */
  accepts(output: string): boolean;
  /** Puts the Linux programs of the official release into `dir`. */
  download(baseUrl: string, arch: string, dir: string, transfer: Transfer): Promise<void>;
}

export const kubernetesPackage = (version: string): BinaryPackage => ({
  project: 'kubernetes',
  title: `Kubernetes ${version}`,
  programs: STATIC_PODS,
  tools: [],
  condaSpec: `kubernetes-server==${version}`,
  accepts: (output) => output.trim() === `Kubernetes v${version}`,
  async download(baseUrl, arch, dir, transfer) {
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
  accepts: isSupportedEtcd,
  async download(baseUrl, arch, dir, transfer) {
    const release = `${baseUrl}/${ETCD_RELEASE}`;
    const name = `etcd-${ETCD_RELEASE}-linux-${arch}.tar.gz`;
    await downloadFile(`${release}/${name}`, `${release}/SHA256SUMS`, path.join(dir, name), transfer);
    await promisify(execFile)('tar', ['-xzf', name, '--strip-components=1', '--no-same-owner'], { cwd: dir });
  },
};
