export const ORDERS = {
  early: ['Early', 'It gets the platform’s upgrades first, as suits a development cluster.'],
  normal: ['Normal', 'It waits for your early clusters.'],
  late: ['Late', 'It waits for your early and normal clusters, as suits production.'],
} as const;
