/** The rules for those strings of a snapshot whose content the planner reads. */
import { COMPONENT_NAMES, COMPONENTS } from '../kubernetes/components';
import { TAINT_EFFECTS } from '../kubernetes/labels-and-taints';
import { isV1Alpha1, valueAt } from '../machine-config/config-document';
import { isGiven, itemsIn, mapIn, textIn } from '../machine-config/validate/field-rule';
import { isExtensionService, isUserVolume } from '../machines/boot-waits';
import { staticAddresses } from '../network/address-clash';
import { AUTOSCALER_SUBJECT } from '../planner/autoscaling/check-before-shrinking';
import { REBUILD_ACTOR } from '../planner/observe/etcd/observe-restore';
import { PLAIN_SCHEMATIC } from '../schematic/schematic';
import { BUILT_IN_TIERS } from '../sizes/size-tiers';
import { forText, matching, oneOf, partsOf, type Rule } from './allow-list';
import { documentsOf } from '../templates/translate-patches';

export const ACTOR = oneOf([REBUILD_ACTOR]);
export const SCHEMATIC = oneOf([PLAIN_SCHEMATIC]);
export const SIZE = oneOf(BUILT_IN_TIERS.map(({ name }) => name));
export const PERCENTAGE = matching(/^\d{1,3}%$/);
export const TIME_OF_DAY = matching(/^\d\d:\d\d$/);
export const TIME_ZONE = matching(/^[A-Za-z][\w+/-]{1,40}$/);
export const UPGRADE_GOAL = matching(/^(Talos|Kubernetes) \d+\.\d+$/);
export const MANIFEST = matching(
  /^quorate:(access|autoscaler|issuer|konnectivity|konnectivity-members|kubernetes-service|metrics-server)$/,
);
/** The target of a step that is not about etcd as a whole. A cluster, pool or machine may be named `etcd`. */
export const NAMED_TARGET: Rule = (target, placeholders) =>
  target === 'the Image Factory' ? target : MANIFEST(target, placeholders);
export const TARGET: Rule = (target, placeholders) =>
  target === 'etcd' ? target : NAMED_TARGET(target, placeholders);
export const COMPONENT = oneOf([...Object.values(COMPONENT_NAMES), 'konnectivity-server']);
export const ETCD_ALARM = oneOf(['NOSPACE', 'CORRUPT']);
export const UNMET_CONDITION = oneOf(['time', 'network', 'services', 'staticPods', 'nodeReady']);
export const SERVICE_STATE = matching(
  /^(Initialized|Starting|Preparing|Waiting|Running|Stopping|Finished|Failed|Skipped)$/,
);
export const CONTAINER_WAIT = matching(
  /^(CrashLoopBackOff|ContainerCreating|PodInitializing|ErrImagePull|ImagePullBackOff|(Create|Run)Container(Config)?Error)$/,
);

/** `value:Effect` or `key=value:Effect`. */
export const TAINT = partsOf(/[^=:]+/g, oneOf(TAINT_EFFECTS));

const ROUND_WORDS = ['Talos', 'Kubernetes', 'reboot', 'removal', ...COMPONENTS];
const ROUND_PART = matching(new RegExp(`^(\\d+|-Infinity|${ROUND_WORDS.join('|')})$`));
const ROUND_SUBJECT = oneOf([AUTOSCALER_SUBJECT]);

/** The name of a round of health checks has numbers and Quorate's words. Its third part is a hostname, which may look like either. */
export const ROUND = forText((round, placeholders) =>
  round
    .split(' ')
    .map((part, index) => String((index === 2 ? ROUND_SUBJECT : ROUND_PART)(part, placeholders)))
    .join(' '),
);

const TALOS_SERVICE = /^(apid|auditd|containerd|cri|dashboard|etcd|kubelet|machined|syslogd|trustd|udevd)$/;
const SYSTEM_VOLUME = /^(EPHEMERAL|IMAGECACHE|META|STATE)$/;

/** The ID of a Talos service or volume. One of the tenant's keeps the prefix that gives its kind. */
export const TALOS_ID = forText((id, placeholders) => {
  if (TALOS_SERVICE.test(id) || SYSTEM_VOLUME.test(id)) {
    return id;
  }
  const hasKind = isExtensionService(id) || isUserVolume(id);
  const prefix = hasKind ? id.slice(0, id.startsWith('/') ? 1 : id.indexOf('-') + 1) : '';
  return `${prefix}${placeholders.name(id)}`;
});

/** Writes a new patch that has only what the planner reads: subnets, static addresses, and whether KubeSpan is named. */
export const PATCH_CONTENT = forText((content, placeholders) => {
  const documents = /Subnets|addresses|cidr/.test(content) ? documentsOf({ content }) : [];
  const network =
    documents.find(({ kind }) => kind === 'KubeNetworkConfig') ??
    mapIn(valueAt(documents.find(isV1Alpha1) ?? {}, 'cluster.network'));
  const subnets = ['podSubnets', 'serviceSubnets']
    .filter((field) => isGiven(network[field]))
    .map((field): [string, string[]] => [
      field,
      itemsIn(network[field]).map((cidr) => placeholders.address(textIn(cidr))),
    ]);
  const addresses = staticAddresses(documents).map((address) => placeholders.address(address));
  return JSON.stringify({
    cluster: { network: Object.fromEntries(subnets) },
    machine: {
      network: {
        ...(addresses.length > 0 && { interfaces: [{ interface: placeholders.name(content), addresses }] }),
        ...(/kubespan/i.test(content) && { kubespan: {} }),
      },
    },
  });
});
