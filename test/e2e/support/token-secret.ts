/** The manifest of a Secret that Kubernetes fills with a token of the service account. */
export const tokenSecret = (name: string, account: string): string => `apiVersion: v1
kind: Secret
type: kubernetes.io/service-account-token
metadata: { name: ${name}, annotations: { kubernetes.io/service-account.name: ${account} } }`;

/** A script that waits for such a Secret's token, and prints it. */
export const readTokenSecret = (name: string): string =>
  `kubectl wait secret/${name} --for 'jsonpath={.data.token}' --timeout 4m >&2
  kubectl get secret ${name} -o 'jsonpath={.data.token}' | base64 -d`;
