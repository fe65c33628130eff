import type { Schemas } from '../../api/client';

export const KIND_NAMES: Readonly<Record<Schemas['AccessEntry']['kind'], string>> = {
  group: 'Group',
  person: 'Person',
  login: 'Login',
  token: 'Token',
  invitation: 'Invitation',
  'provider-join-token': 'Provider join token',
  'machine-join-token': 'Machine join token',
  'support-session': 'Support session',
};
