import { autoscalerUri } from '../../domain/autoscaling/autoscaler-identity';
import type { AutoscalerCredentials } from '../../domain/autoscaling/autoscaler-patch';
import { AUTOSCALER } from '../../domain/autoscaling/autoscaler-pod';
import { trustedBundle } from '../../domain/machine-config/secrets/rotate-cas';
import type { SecretsBundle } from '../../domain/machine-config/secrets/secrets-bundle';
import { AutoscalerCertificates } from '../../reconcile/ports/autoscaler-certificates';
import type { SecretRepository } from '../../reconcile/ports/secret.repository';
import { CertificateAuthority } from './certificate-authority';
import { providerAuthority } from './stored-provider-ca';

/** As long as a CA, because a paused cluster gets no new config. A CA rotation revokes both certificates. */
const TTL_MS = 87_600 * 3_600_000;

export class IssuedAutoscalerCertificates extends AutoscalerCertificates {
  constructor(
    private readonly store: SecretRepository,
    private readonly now: () => Date,
  ) {
    super();
  }

  async issue(
    clusterId: string,
    secrets: SecretsBundle,
    abandonments?: number,
  ): Promise<AutoscalerCredentials> {
    const request = { commonName: AUTOSCALER.user, usage: 'client', now: this.now(), ttlMs: TTL_MS } as const;
    const uris = [autoscalerUri({ clusterId, revision: secrets.revision ?? 0, abandonments })];
    const kubernetes = await (await CertificateAuthority.load(secrets.certs.k8s)).issue(request);
    // Read each time: a config that is sent because the CA was replaced must have the new one.
    const gatewayCa = providerAuthority(this.store, this.now);
    const quorate = await (await gatewayCa.authority()).issue({ ...request, uris });
    return {
      kubernetesCa: trustedBundle(secrets, 'k8s'),
      kubernetesIdentity: kubernetes.crt + kubernetes.key,
      quorateCa: await gatewayCa.pem(),
      quorateIdentity: quorate.crt + quorate.key,
    };
  }
}
