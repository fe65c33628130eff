/** Something that keeps machines from being created or from joining. */
export interface Lack {
  readonly problem: string;
  /** To run on a Proxmox host. */
  readonly commands: readonly string[];
}

export const lack = (problem: string, ...commands: string[]): Lack => ({ problem, commands });

export const describeLacks = (lacks: readonly Lack[]): string[] =>
  lacks.flatMap(({ problem, commands }) => [problem, ...commands.map((one) => `  ${one}`)]);
