import type { SystemPrisma } from '../../database/prisma/prisma-clients';
import { readClusterRecords } from '../../database/statements/read-cluster-records';
import { rowsOf } from '../../database/statements/read-cluster-state';
import { TOKEN_SECRET_TYPE } from '../../domain/rotation/signing-key';
import { TokenSecrets } from '../../modules/clusters/ports/token-secrets';
import type { ClusterSecrets } from '../../reconcile/ports/cluster-secrets';
import { ApiServerReader } from './api-server-reader';
import { callOrThrow } from './call-or-throw';
import { listMetadata } from './list-metadata';

/** A person waits for the preview. */
const LIST_TIMEOUT_MS = 10_000;

/** Reads only the Secrets' metadata, so no token leaves the cluster. */
export class RestTokenSecrets extends TokenSecrets {
  private readonly servers: ApiServerReader;

  constructor(
    private readonly prisma: SystemPrisma,
    secrets: Pick<ClusterSecrets, 'load'>,
  ) {
    super();
    this.servers = new ApiServerReader(secrets);
  }

  async list(clusterId: string): Promise<readonly string[] | undefined> {
    const records = await readClusterRecords(this.prisma, clusterId);
    if (records === undefined) {
      return undefined;
    }
    const deadline = Date.now() + LIST_TIMEOUT_MS;
    const found = await this.servers.read(rowsOf(records), (target) =>
      listMetadata((call) => callOrThrow(target, call, deadline), '/api/v1/secrets', {
        fieldSelector: `type=${TOKEN_SECRET_TYPE}`,
      }),
    );
    return found?.map(({ namespace, name }) => `${namespace}/${name}`);
  }
}
