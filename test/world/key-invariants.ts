/** The invariants of a new aggregator CA and signing key. They judge the configs that the API servers really have. */
import {
  isV1Alpha1,
  parseConfigDocuments,
  textOf,
  valueAt,
  type ConfigMap,
} from '../../src/domain/machine-config/config-document';
import { HOUR_MS } from '../../src/domain/shared/units';
import type { Config, Machine } from './universe/machine';
import type { Action } from './universe/talos-api';
import { MOST_SKEW_MS, type World } from './universe/world';
import { publicHalf } from './universe/world-secrets';

/** An aggregator CA or a public key that signs, followed by the others that are accepted. */
type Keys = readonly string[];

interface ServerKeys {
  readonly aggregator: Keys;
  readonly tokens: Keys;
}

const parsed = new WeakMap<Config, ServerKeys>();

export function keysOf(config: Config): ServerKeys {
  const keys = parsed.get(config) ?? readKeys(parseConfigDocuments(config.text));
  parsed.set(config, keys);
  return keys;
}

function readKeys(documents: readonly ConfigMap[]): ServerKeys {
  const field = (path: string): string => atob(textOf(valueAt(documents.find(isV1Alpha1) ?? {}, path) ?? ''));
  const inDocument = (kind: string, path: string): string[] =>
    [valueAt(documents.find((one) => one['kind'] === kind) ?? {}, path) ?? []].flat().map(textOf);
  const [ca = field('cluster.aggregatorCA.crt')] = inDocument('KubeAggregatorCAConfig', 'issuingCA.cert');
  const [key = field('cluster.serviceAccount.key')] = inDocument(
    'KubeServiceAccountConfig',
    'issuer.privateKey',
  );
  return {
    aggregator: [ca, ...inDocument('KubeAggregatorCAConfig', 'acceptedCAs')],
    tokens: [publicHalf(key), ...inDocument('KubeServiceAccountConfig', 'accepted.publicKeys')],
  };
}

/** The config that this action gave a control-plane machine, if its cluster has ever begun a rotation. */
function rotatedConfig(world: World, { kind, machine }: Action): Config | undefined {
  const [cluster] = world.database.table('cluster').find({ where: { id: machine.clusterId } });
  return kind === 'ApplyConfig' && machine.isControlPlane && Boolean(cluster?.['credentials'])
    ? machine.config
    : undefined;
}

const membersBeside = ({ center }: World, machine: Machine): Machine[] =>
  center
    .controlPlaneOf(machine)
    .filter(
      (one) => one !== machine && !one.isAbandoned && center.etcdOf(one)?.memberOf(one.id) !== undefined,
    );

const accepts = (one: ServerKeys, other: ServerKeys): boolean =>
  one.aggregator.includes(other.aggregator[0] ?? '') && one.tokens.includes(other.tokens[0] ?? '');

/** Otherwise a pod's token or an aggregated API would work with only some API servers. */
export function serversAcceptEachOther(world: World, action: Action): string | undefined {
  const config = rotatedConfig(world, action);
  const other =
    config &&
    membersBeside(world, action.machine).find(
      (one) =>
        one.config &&
        !(accepts(keysOf(config), keysOf(one.config)) && accepts(keysOf(one.config), keysOf(config))),
    );
  return other && `${action.machine.ref} and ${other.ref} do not accept each other's keys`;
}

/** For each run, what the configs have shown of each cluster's signing keys. */
const histories = new WeakMap<World, Map<string, KeyHistory>>();

interface KeyHistory {
  /** When a machine last stopped signing with each key. */
  readonly signedUntil: Map<string, number>;
  readonly signers: Map<Machine, string>;
}

function historyOf(world: World, { clusterId }: Machine): KeyHistory {
  const ofClusters = histories.get(world) ?? new Map<string, KeyHistory>();
  const history = ofClusters.get(clusterId) ?? { signedUntil: new Map(), signers: new Map() };
  histories.set(world, ofClusters.set(clusterId, history));
  return history;
}

/** A pod may hold a token for an hour after it was signed. */
export function acceptsRecentTokens(world: World, action: Action): string | undefined {
  const config = rotatedConfig(world, action);
  if (config === undefined) {
    return undefined;
  }
  const { machine } = action;
  const { signedUntil, signers } = historyOf(world, machine);
  const { tokens } = keysOf(config);
  const [signer = ''] = tokens;
  const former = signers.get(machine) ?? signer;
  signers.set(machine, signer);
  if (former !== signer) {
    signedUntil.set(former, world.clock.now);
  }
  const [refused] = [...signedUntil].filter(
    ([key, at]) => world.clock.now - at < HOUR_MS - 2 * MOST_SKEW_MS && !tokens.includes(key),
  );
  return refused && `${machine.ref} refuses the ${refused[0]}, which signed within the last hour`;
}

/** Outside a rotation, no restore, repair, move or rollback gives an API server another key than the cluster's. */
export function revivesNoKey(world: World, action: Action): string | undefined {
  const config = rotatedConfig(world, action);
  const where = { clusterId: action.machine.clusterId };
  const [cluster] = world.database.table('cluster').find({ where: { id: where.clusterId } });
  const [secrets] = world.database.table('secret').find({ where });
  if (config === undefined || secrets === undefined || cluster?.['caRotation'] !== null) {
    return undefined;
  }
  const { k8sAggregator, k8sServiceAccountKey } = JSON.parse(String(secrets['envelope'])).certs;
  const { aggregator, tokens } = keysOf(config);
  return aggregator.join() === k8sAggregator.crt && tokens.join() === publicHalf(k8sServiceAccountKey)
    ? undefined
    : `${action.machine.ref} accepts ${[...aggregator, ...tokens].join(', ')} outside a rotation`;
}
