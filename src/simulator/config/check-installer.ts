/** What an installer of Talos checks before it writes: where it comes from, the host that runs it, and its config. */
import { ConfigRefused } from './parse-config';
import { checkConfig } from './validate-config';

/** `[registry/]installer[-secureboot]`, with the platform before it and the schematic behind it where a factory makes it. */
const INSTALLER =
  /^(?:[\w.-]+(?::\d+)?\/)?(?:[a-z0-9._-]+\/)*(?:[a-z0-9]+-)?installer(?:-secureboot)?(?:\/[0-9a-f]{64})?:v(\d+\.\d+\.\d+(?:-(?:alpha|beta|rc)\.\d+)?)(?:@sha256:[0-9a-f]{64})?$/;

/** x.y.z of an installer image; undefined for any other image, and for one without a whole version in its tag. */
export function versionOfInstaller(image: string): string | undefined {
  return INSTALLER.exec(image)?.[1];
}

/** Minor of the installer -> the lowest minor of a host that it upgrades, and the first that is too new to come down. */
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
  /** x.y.z */
  readonly host: string;
  readonly target: string;
  /** The config that the target would boot with. */
  readonly config: string;
}

/** Why the installed system would not come to run; undefined when it would. */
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
    checkConfig(config, targetMinor);
    return undefined;
  } catch (error) {
    if (error instanceof ConfigRefused) {
      return error.message;
    }
    throw error;
  }
}
