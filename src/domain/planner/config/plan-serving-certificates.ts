/** Approves workers' requests for serving certificates. Any other request stays pending, for an approver of the tenant's. */
import { nodeNameOf, reportedHostname } from '../../machines/reported-names';
import {
  whyNotApproved,
  type KnownNames,
  type ServingRequest,
} from '../../metrics-server/serving-certificates';
import { serviceSubnetsOf } from '../../network/service-subnets';
import { MINUTE_MS } from '../../shared/units';
import { NOTHING, type Contribution } from '../model/cluster-plan';
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';
import { findApiServer } from '../observe/health/find-api-server';
import { platformAddresses } from '../observe/health/platform-addresses';
import { memberMachines } from '../observe/supply/member-machines';
import { isDeniedSecrets } from '../observe/changes/leaving-in-rotation';
import type { Wait } from '../model/wait';

/** The delay after a failure. It also outlasts a probe result that still lists an approved request. */
const RETRY_MS = MINUTE_MS;

export function planServingCertificates(snapshot: ClusterSnapshot): Contribution {
  const { name, servingApproval: last } = snapshot.cluster;
  const via = findApiServer(snapshot);
  const judged = judgeRequests(snapshot, via?.facts?.servingRequests ?? []);
  if (via === undefined || judged.length === 0) {
    return NOTHING;
  }
  const isRecent = last !== undefined && Math.abs(snapshot.now.getTime() - Date.parse(last.at)) < RETRY_MS;
  const wasTried = ({ uid }: ServingRequest): boolean => isRecent && last.uids.includes(uid);
  const waiting = judged.flatMap(({ request, worker, refusal }): Wait[] => {
    const why = refusal ?? (wasTried(request) ? last?.failure : undefined);

    return why === undefined ? [] : [{ on: worker.hostname, cause: 'ServingCertificate', why }];
  });
  const sound = judged.flatMap(({ request, refusal }) => (refusal === undefined ? request : []));
  const fields = { viaMachineId: via.id, requests: sound.map(({ name, uid }) => ({ name, uid })) };
  const reason = 'workers asked for serving certificates with their own names';
  return {
    steps: sound.every(wasTried) ? [] : [step('ApproveServingCertificates', name, reason, fields)],
    waiting,
  };
}

interface Judged {
  readonly request: ServingRequest;
  readonly worker: MachineView;
  readonly refusal: string | undefined;
}

function judgeRequests(snapshot: ClusterSnapshot, requests: readonly ServingRequest[]): Judged[] {
  if (requests.length === 0) {
    return [];
  }
  const { controlPlane, networks } = platformAddresses(snapshot);
  const reserved = [
    ...controlPlane.flatMap(({ dependsOn }) => dependsOn),
    ...networks,
    ...serviceSubnetsOf(snapshot.cluster.spec),
  ];
  const workers = memberMachines(snapshot).filter(
    (machine) => machine.role === 'worker' && !isDeniedSecrets(snapshot, machine),
  );
  return requests.flatMap((request) => {
    const worker = workers.find((machine) => nodeNameOf(machine) === request.node);
    if (worker === undefined) {
      return [];
    }
    const others = namesOf(snapshot.machines.filter((machine) => machine !== worker && !machine.gone));
    const refusal = others.hostnames.includes(request.node)
      ? 'another machine has the same name'
      : whyNotApproved(request, { own: namesOf([worker]), others, reserved });
    return [{ request, worker, refusal }];
  });
}

const namesOf = (machines: readonly MachineView[]): KnownNames => ({
  hostnames: machines.flatMap((machine) => [nodeNameOf(machine), reportedHostname(machine)]),
  addresses: machines.flatMap(({ facts, history }) => facts?.network?.addresses ?? history.addresses ?? []),
});
