import type { ProblemCode } from './problem-code';

export const NOTIFICATION_CODES: Readonly<Record<string, ProblemCode>> = {
  WEBHOOK_NOT_FOUND: {
    status: 404,
    title: 'Webhook not found',
    help: 'List the webhooks: quorate webhook list.',
  },
  WEBHOOK_NAME_TAKEN: {
    status: 409,
    title: 'A webhook with this name already exists',
    retryable: false,
    help: 'Choose another name, or change the existing webhook: quorate webhook update.',
  },
  WEBHOOK_URL_REFUSED: {
    status: 409,
    title: "The webhook's address is not allowed",
    retryable: false,
    help: 'Use a public address, or ask an operator to add the network to TENANT_BUCKET_NETWORKS.',
  },
  TOO_MANY_WEBHOOKS: {
    status: 409,
    title: 'The tenant has too many webhooks',
    retryable: false,
    help: 'Delete one first: quorate webhook delete.',
  },
};
