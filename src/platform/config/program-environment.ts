/** The environment for child processes: the search path, without secrets. */
export const programEnvironment = (more: Readonly<Record<string, string>> = {}): NodeJS.ProcessEnv => ({
  PATH: process.env['PATH'],
  ...more,
});
