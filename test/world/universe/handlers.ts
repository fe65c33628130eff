/** Builds the server's real command handlers on the in-memory database, from the metadata that Nest reads. */
import { AuditLog } from '../../../src/database/audit-log';
import { OtherReleases } from '../../../src/database/other-releases';
import { Outbox } from '../../../src/database/outbox';
import { SystemPrisma } from '../../../src/database/prisma/prisma-clients';
import { PrismaOutbox } from '../../../src/database/prisma/prisma-outbox';
import { PrismaTenantUnitOfWork } from '../../../src/database/prisma/prisma-tenant-unit-of-work';
import { TenantUnitOfWork } from '../../../src/database/tenant-unit-of-work';
import { PrismaClusterInspector } from '../../../src/infrastructure/prisma/clusters/prisma-cluster-inspector';
import type { Caller } from '../../../src/modules/clusters/machines/admit-to-machine';
import { ClusterInspector } from '../../../src/modules/clusters/ports/cluster-inspector';
import { TemplateCompiler } from '../../../src/modules/templates/ports/template-compiler';
import { Config } from '../../../src/platform/config/config';
import type { Invocation } from '../../../src/platform/http/invocation';
import { platformConfigsOf, SETTINGS } from './server';
import { SpecCompiler, TEMPLATE_ADMISSIONS } from './spec-templates';
import type { World } from './world';

type Class<T> = abstract new (...dependencies: never[]) => T;

export type Sender = 'tenant' | 'operator';

export const CALLERS: Readonly<Record<Sender, Caller>> = {
  tenant: { role: 'admin', ownTenant: true },
  operator: { role: 'platform-admin', ownTenant: false },
};

export const invocationOf = (tenantId: string, actor: Sender): Invocation => ({
  tenantId,
  actor,
  requestId: 'world',
});

const SETTING_VALUES: Partial<Config['values']> = {
  DISCOVERY_URL: SETTINGS.discoveryUrl,
  ALLOW_PRERELEASES: false,
  PREFERRED_KUBERNETES_RELEASES: [],
};

const NO_AUDIT: AuditLog = { append: () => Promise.resolve(), allowed: () => Promise.resolve() };

export class Handlers {
  private readonly instances: Map<unknown, unknown>;

  constructor(world: World) {
    const { app, system } = world.database;
    this.instances = new Map<unknown, unknown>([
      ...TEMPLATE_ADMISSIONS,
      [Config, { values: SETTING_VALUES }],
      [SystemPrisma, system],
      [TenantUnitOfWork, new PrismaTenantUnitOfWork(app)],
      [Outbox, new PrismaOutbox()],
      [AuditLog, NO_AUDIT],
      [OtherReleases, { refuse: () => Promise.resolve() }],
      [ClusterInspector, new PrismaClusterInspector(system, SETTINGS, platformConfigsOf(world))],
    ]);
    this.instances.set(TemplateCompiler, this.get(SpecCompiler));
  }

  /** A port without an adapter here has no methods, so a call of one fails the run. */
  get<T>(wanted: Class<T>): T {
    if (!this.instances.has(wanted)) {
      const needs = (Reflect.getMetadata('design:paramtypes', wanted) ?? []) as readonly Class<unknown>[];
      const dependencies = needs.map((one) => this.get(one));
      this.instances.set(wanted, Reflect.construct(wanted, dependencies));
    }
    return this.instances.get(wanted) as T;
  }
}
