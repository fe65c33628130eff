import { tool } from './ci-tool';

/** `describe` for tests that need Linux, and these programs. Elsewhere they are skipped, and their title says why. */
export function describeOnLinux(
  title: string,
  { because, programs = [] }: { readonly because: string; readonly programs?: readonly string[] },
  tests: () => void,
): void {
  const { isOnPath } = tool('programs') as { isOnPath: (program: string) => boolean };
  if (process.platform === 'linux' && programs.every(isOnPath)) {
    describe(title, tests);
  } else {
    const skipped = `${title} (needs ${['Linux', ...programs].join(' and ')}, because ${because})`;
    process.stderr.write(`SKIPPED: ${skipped}\n`);
    describe.skip(skipped, tests);
  }
}
