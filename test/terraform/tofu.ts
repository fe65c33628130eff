/** Runs OpenTofu or Terraform with the provider. A filesystem mirror is the only source of providers. */
import { spawn } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, delimiter, join } from 'node:path';
import { strFromU8, unzipSync } from 'fflate';
import { buildProvider, PROVIDER_DIR } from './build-provider';

/** `tofu` or `terraform`, from jest.config.cjs. */
declare const TERRAFORM_PROGRAM: string;

export const EXAMPLE_DIR = join(PROVIDER_DIR, 'example');

/** Where conda-forge's package puts the Kubernetes provider, in an environment on PATH. */
function findKubernetesProvider(): string {
  const found = (process.env['PATH'] ?? '')
    .split(delimiter)
    .map((bin) => join(bin, '../plugins/registry.terraform.io/hashicorp/kubernetes'))
    .find((dir) => existsSync(dir));
  if (found === undefined) {
    throw new Error('Put a conda environment with opentofu and terraform-provider-kubernetes on PATH.');
  }
  return found;
}

/** Installs Quorate's and Kubernetes's providers into a mirror in `home`. */
export async function installProviders(home: string): Promise<void> {
  const mirror = join(home, 'mirror');
  const registry = TERRAFORM_PROGRAM === 'tofu' ? 'registry.opentofu.org' : 'registry.terraform.io';
  const kubernetes = join(mirror, registry, 'hashicorp/kubernetes');
  cpSync(findKubernetesProvider(), kubernetes, { recursive: true });
  cpSync(await buildProvider(), mirror, { recursive: true });
  writeFileSync(
    join(home, 'tofurc'),
    `provider_installation {\n  filesystem_mirror { path = ${JSON.stringify(mirror)} }\n}\n`,
  );
}

export interface Run {
  /** `exit N`, then the output without line wrapping. */
  readonly output: Promise<string>;
  /** Signals OpenTofu and its providers, as a terminal or a CI runner does. */
  signal(name: NodeJS.Signals): void;
}

export class Workspace {
  private readonly dir: string;

  constructor(
    private readonly home: string,
    private readonly env: NodeJS.ProcessEnv,
  ) {
    this.dir = mkdtempSync(join(home, 'workspace-'));
  }

  copyExample(...names: string[]): void {
    names.forEach((name) => cpSync(join(EXAMPLE_DIR, name), join(this.dir, basename(name))));
  }

  read(name: string): string {
    return readFileSync(join(this.dir, name), 'utf8');
  }

  write(name: string, text: string): void {
    writeFileSync(join(this.dir, name), text);
  }

  edit(name: string, before: string, after: string): void {
    expect(this.read(name)).toContain(before);
    this.write(name, this.read(name).replace(before, after));
  }

  remove(name: string): void {
    rmSync(join(this.dir, name));
  }

  /** The contents of a plan file, which is a ZIP archive. */
  unzip(name: string): string {
    return Object.values(unzipSync(readFileSync(join(this.dir, name))))
      .map((file) => strFromU8(file))
      .join('\n');
  }

  start(command: string, env: NodeJS.ProcessEnv = {}): Run {
    const child = spawn(TERRAFORM_PROGRAM, command.split(' '), {
      cwd: this.dir,
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe'],
      env: {
        PATH: process.env['PATH'],
        HOME: this.home,
        TF_CLI_CONFIG_FILE: join(this.home, 'tofurc'),
        TF_CLI_ARGS: '-no-color',
        TF_INPUT: '0',
        // Terraform would ask HashiCorp for its newest version.
        CHECKPOINT_DISABLE: '1',
        // The key for TLS to a provider's local socket takes 80% of a plan's CPU time in an unoptimized build.
        TF_DISABLE_PLUGIN_TLS: '1',
        ...this.env,
        ...env,
      },
    });
    let text = '';
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (chunk: Buffer) => (text += chunk.toString()));
    }
    return {
      output: new Promise((done, fail) => {
        child.once('error', fail);
        child.once('close', (code, signal) => done(`exit ${code ?? signal} ${text.replace(/\s+/g, ' ')}`));
      }),
      signal: (name) => child.pid !== undefined && process.kill(-child.pid, name),
    };
  }

  tofu(command: string, env?: NodeJS.ProcessEnv): Promise<string> {
    return this.start(command, env).output;
  }

  async succeed(command: string, env?: NodeJS.ProcessEnv): Promise<string> {
    const output = await this.tofu(command, env);
    expect(output).toMatch(/^exit 0/);
    return output;
  }

  /** Fails unless the plan is empty. */
  expectNoChanges(flags = ''): Promise<string> {
    return this.succeed(`plan -detailed-exitcode ${flags}`.trim());
  }

  /** The attributes of a resource or data source in the state, by type and name. */
  attributes(address: string): Record<string, unknown> | undefined {
    const { resources } = JSON.parse(this.read('terraform.tfstate')) as {
      resources: { type: string; name: string; instances: { attributes: Record<string, unknown> }[] }[];
    };
    return resources.find(({ type, name }) => `${type}.${name}` === address)?.instances[0]?.attributes;
  }
}
