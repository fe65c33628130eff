/** Gives a Node of the cluster `shop` a local volume with a bound claim. */
import { sh } from './autoscaling-fixture';

const volumeOn = (node: string, name: string): string => `apiVersion: v1
kind: PersistentVolume
metadata: { name: ${name} }
spec:
  capacity: { storage: 1Gi }
  accessModes: [ReadWriteOnce]
  hostPath: { path: /var/mnt/data/${name} }
  nodeAffinity:
    required:
      nodeSelectorTerms: [{ matchExpressions: [{ key: kubernetes.io/hostname, operator: In, values: [${node}] }] }]
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: ${name} }
spec: { volumeName: ${name}, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
`;

export async function claimVolume(node: string, name: string): Promise<void> {
  await sh(
    `kubectl apply --validate=false -f volume; kubectl wait pv/${name} --for=jsonpath={.status.phase}=Bound`,
    {
      volume: volumeOn(node, name),
    },
  );
}
