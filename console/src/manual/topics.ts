/** The page of the manual for each page of the console. The first pattern that matches the path decides. */
export const TOPICS: readonly (readonly [pattern: RegExp, page: string])[] = [
  [/^\/platform\/clusters\/./, 'repair-a-control-plane'],
  [/^\/platform(\/(clusters|operations|stuck|upgrades|installation)\b.*)?$/, 'operate'],
  [/^\/platform\/tenants/, 'tenants'],
  [/^\/platform\/providers/, 'offer-workers'],
  [/^\/platform\/sizes/, 'choose-a-size'],
  [/^\/platform\/standbys/, 'standbys'],
  [/^\/platform\/staff/, 'operator-tokens'],
  [/^\/t\/[^/]+\/clusters\/[^/]+$/, 'credentials'],
  [/\/(new-cluster|config)$/, 'templates'],
  [/\/machines(\/[^/]+)?$/, 'machines'],
  [/\/(monitoring|logs)$/, 'monitoring'],
  [/\/(upgrades|versions)$/, 'versions'],
  [/\/settings$/, 'maintenance'],
  [/\/backups$/, 'backups'],
  [/\/usage$/, 'usage'],
  [/\/notifications$/, 'notifications'],
  [/\/access$/, 'login'],
  [/\/support$/, 'support'],
  [/./, 'console'],
];

const urlOf = (page: string): string => `/manual/docs/how-to/${page}.md`;

export const PRIVATE_CA = urlOf('https');

export const manualUrlFor = (path: string): string =>
  urlOf(TOPICS.find(([pattern]) => pattern.test(path))?.[1] ?? '');
