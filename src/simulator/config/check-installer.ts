/** The Talos installer's checks of its image, the host version and the config. */
import { ConfigRefused } from './parse-config';
import { checkConfig } from './validate-config';

/** `[registry/]installer[-secureboot]`. Factory images add a platform prefix and a schematic suffix. */
const INSTALLER =
  /^(?:[\w.-]+(?::\d+)?\/)?(?:[a-z0-9._-]+\/)*(?:[a-z0-9]+-)*installer(?:-secureboot)?(?:\/[0-9a-f]{64})?:v(\d+\.\d+\.\d+(?:-(?:alpha|beta|rc)\.\d+)?)(?:@sha256:[0-9a-f]{64})?$/;

/** The x.y.z version of an installer image; undefined for other images and incomplete tags. */
export function versionOfInstaller(image: string): string | undefined {
  return INSTALLER.exec(image)?.[1];
}

/** For each installer minor: the oldest host minor it can upgrade, and the first too new to downgrade. */
const HOSTS: Readonly<Record<number, readonly [number, number]>> = {
  8: [5, 10],
  9: [8, 11],
  10: [8, 12],
  11: [9, 13],
  12: [10, 14],
  13: [11, 15],
  14: [12, 16],
};

export interface Installation {
  /** The running Talos version, as x.y.z. */
  readonly host: string;
  readonly target: string;
  /** The config that the target would boot with; undefined in maintenance mode. */
  readonly config: string | undefined;
}

/** Why the installed system would not boot; undefined if it would. */
export function findInstallerFault({ host, target, config }: Installation): string | undefined {
  const [hostMinor, targetMinor] = [host, target].map((version) => Number(version.split('.')[1]));
  const range = HOSTS[targetMinor ?? 0];
  if (range === undefined || hostMinor === undefined || targetMinor === undefined) {
    return `Talos ${target} is not a supported version`;
  }
  if (hostMinor < range[0]) {
    return `host version ${host} is too old to upgrade to Talos ${target}`;
  }
  if (hostMinor >= range[1]) {
    return `host version ${host} is too new to downgrade to Talos ${target}`;
  }
  try {
    if (config !== undefined) {
      checkConfig(config, targetMinor);
    }
    return undefined;
  } catch (error) {
    if (error instanceof ConfigRefused) {
      return error.message;
    }
    throw error;
  }
}
