import { z } from 'zod';
import {
  KUBERNETES_MINORS,
  kubernetesReleasesOf,
  kubernetesSupportEndsOn,
  latestKubernetes,
  type KubernetesNews,
} from '../../domain/versions/kubernetes-releases';
import { ADD_ONLY_HEADER } from '../../platform/http/if-match';
import { PathName } from '../../platform/http/names';
import { declareRoute } from '../../platform/http/route';
import { Reason } from './releases.schemas';

const KubernetesMinorView = z
  .strictObject({
    minor: z.string(),
    latest: z.string().nullable().describe('The release that clusters which follow this minor version get.'),
    supportEndsOn: z.string().nullable().describe('The end of upstream support.'),
    releases: z.array(
      z.strictObject({
        version: z.string(),
        source: z.enum(['built-in', 'feed', 'operator']),
        withdrawn: z.string().nullable().describe('Why an operator withdrew it.'),
      }),
    ),
  })
  .meta({ id: 'KubernetesMinor' });
export type KubernetesMinorView = z.output<typeof KubernetesMinorView>;

export const presentKubernetesMinor = (
  minor: string,
  news: KubernetesNews | undefined,
): KubernetesMinorView => ({
  minor,
  latest: latestKubernetes(minor, news) ?? null,
  supportEndsOn: kubernetesSupportEndsOn(minor) ?? null,
  releases: kubernetesReleasesOf(minor, news).map((one) => ({ ...one, withdrawn: one.withdrawn ?? null })),
});

export const presentKubernetesMinors = (news: KubernetesNews | undefined): KubernetesMinorView[] =>
  KUBERNETES_MINORS.map((minor) => presentKubernetesMinor(minor, news)).reverse();

export const listKubernetesReleases = declareRoute({
  id: 'listKubernetesReleases',
  method: 'GET',
  path: 'kubernetes-releases',
  tag: 'Releases',
  summary: 'Lists known Kubernetes releases by minor version, newest first',
  access: { resource: 'release', verb: 'list' },
  response: z.strictObject({ items: z.array(KubernetesMinorView) }).meta({ id: 'KubernetesReleases' }),
});

export const putKubernetesRelease = declareRoute({
  id: 'putKubernetesRelease',
  method: 'PUT',
  path: 'kubernetes-releases/{version}',
  tag: 'Releases',
  summary: 'Adds, withdraws or restores a Kubernetes patch release',
  description:
    'Clusters that follow its minor version are upgraded to the newest release that is not withdrawn. A cluster whose template names a withdrawn release keeps it; new clusters and upgrades to it are refused.',
  access: { resource: 'release', verb: 'write' },
  params: z.strictObject({ version: PathName }),
  headers: ADD_ONLY_HEADER,
  body: z.strictObject({
    withdrawn: Reason.optional().describe('Why it is withdrawn. Omit it to offer the release.'),
  }),
  response: KubernetesMinorView,
});
