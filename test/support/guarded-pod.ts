/** A pod on the Node, and the PodDisruptionBudget `guarded`, which refuses its eviction. */
export const guardedPod = (node: string): string => `apiVersion: v1
kind: Pod
metadata: { name: guarded, labels: { app: guarded } }
spec: { nodeName: ${node}, containers: [{ name: app, image: app }] }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: guarded }
spec: { minAvailable: 1, selector: { matchLabels: { app: guarded } } }
`;
