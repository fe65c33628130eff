// Prints the images that machines pull because of Quorate, for operators who mirror them.
import { load } from './load.mjs';

const { KONNECTIVITY_IMAGES } = load('domain/konnectivity/konnectivity.js');
const { METRICS_SERVER_IMAGE } = load('domain/metrics-server/metrics-server-manifest.js');
const { DEFAULT_CHECK_IMAGE } = load('domain/checks/check-job.js');
const { AUTOSCALER_IMAGES } = load('domain/autoscaling/autoscaler-pod.js');

console.log("# Talos's own images depend on a cluster's versions. `talosctl image default` lists them.");
console.log(
  [
    ...Object.values(KONNECTIVITY_IMAGES),
    METRICS_SERVER_IMAGE,
    DEFAULT_CHECK_IMAGE,
    ...AUTOSCALER_IMAGES,
  ].join('\n'),
);
