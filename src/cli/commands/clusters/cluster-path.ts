import type { Session } from '../session';

/** Example: `clusterPath(session, 'shop', '/upgrade:pause')`. */
export const clusterPath = ({ api }: Session, name: string, rest = ''): string =>
  api.inTenant(`clusters/${encodeURIComponent(name)}${rest}`);
