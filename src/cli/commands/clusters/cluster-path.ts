import type { Session } from '../session';

export const clusterPath = ({ api }: Session, name: string, rest = ''): string =>
  api.inTenant(`clusters/${encodeURIComponent(name)}${rest}`);
