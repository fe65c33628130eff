import { gone, type ProblemCode } from './problem-code';

export const PROVIDER_CODES: Readonly<Record<string, ProblemCode>> = {
  MACHINE_CLASS_NOT_FOUND: { status: 404, title: 'There is no such machine class', help: gone },
  MACHINE_CLASS_NAME_TAKEN: {
    status: 409,
    title: 'The name of the machine class is taken',
    help: 'Choose another name.',
  },
  MACHINE_CLASS_IN_USE: {
    status: 409,
    title: 'The machine class is in use',
    help: 'Remove it from the templates that name it first.',
  },
  JOIN_TOKEN_NOT_FOUND: { status: 404, title: 'There is no such join token', help: gone },
  AGENT_NOT_FOUND: { status: 404, title: 'There is no such agent', help: gone },
  PROVIDER_NOT_FOUND: { status: 404, title: 'There is no such provider', help: gone },
  PROVIDER_NAME_TAKEN: {
    status: 409,
    title: 'The name of the provider is taken',
    help: 'Choose another name.',
  },
  PROVIDER_ALIAS_TAKEN: { status: 409, title: 'The alias is taken', help: 'Choose another alias.' },
  TENANT_PROVIDERS_DISABLED: {
    status: 409,
    title: 'Tenants bring no providers here',
    help: 'Use a managed control plane, or ask the operator about TENANT_PROVIDERS.',
  },
  PROVIDER_ALIAS_NOT_ALLOWED: {
    status: 422,
    title: 'Only providers of the platform have an alias',
    help: 'Leave out alias and hidden.',
  },
};
