/** The shell script that probes the network from a pod, and the parser of its results. It needs only BusyBox. */

const sized = (bytes: number, hex: string): string =>
  (hex.length / 2).toString(16).padStart(2 * bytes, '0') + hex;

/**
 * A ClientHello for TLS 1.3 and 1.2. A TCP connection proves nothing, because proxies on the path accept one without a
 * backend, and BusyBox's own TLS client lacks TLS 1.3.
 */
function clientHello(): string {
  const extensions = [
    `002b${sized(2, sized(1, '03040303'))}`, // supported versions
    `000a${sized(2, sized(2, '001d0017'))}`, // groups: X25519 and P-256
    `000d${sized(2, sized(2, '0403050308040807'))}`, // signature algorithms
    `0033${sized(2, sized(2, `001d${sized(2, '09'.padEnd(64, '0'))}`))}`, // key share: the X25519 base point
  ].join('');
  const suites = '13011302c02bc02cc02fc030cca8cca9';
  const hello = `0303${'51'.repeat(32)}00${sized(2, suites)}0100${sized(2, extensions)}`;
  const record = `160301${sized(2, `01${sized(3, hello)}`)}`;
  return record.replace(/../g, (byte) => `\\${Number.parseInt(byte, 16).toString(8).padStart(3, '0')}`);
}

/** More than 20 full-size packets. The peer serves its /bin/sh, because it has no writable directory. */
const LARGE_BYTES = 32_768;

/**
 * Appends a line `PROBE OUTCOME` for each probe to the file $RESULTS. Each gets three attempts of $WAIT seconds.
 * Kubernetes expands `$$`, and `$(NAME)` for a variable of the container, so the script contains neither.
 */
export const PROBE_SCRIPT = `tls() {
  first=$({ printf '${clientHello()}'; sleep "$WAIT"; } | timeout "$WAIT" nc "$1" "$2" | head -c 2 | od -An -tx1)
  case $first in *'16 03'*) echo ok ;; *) echo unreachable ;; esac
}
dns() {
  domain=$(sed -n 's/^search.* svc[.]\\([^ ]*\\).*/\\1/p' /etc/resolv.conf)
  case $KUBERNETES_SERVICE_HOST in *:*) type=aaaa ;; *) type=a ;; esac
  answer=$(timeout "$WAIT" nslookup -type=$type "kubernetes.default.svc.\${domain:-cluster.local}" 2>&1)
  if echo "$answer" | grep -qxF "Address: $KUBERNETES_SERVICE_HOST"; then echo ok
  elif echo "$answer" | grep -qE '^Name:|NXDOMAIN|SERVFAIL|REFUSED|No answer'; then echo wrong
  else echo unreachable; fi
}
peer() {
  size=$(timeout "$WAIT" wget -q -Y off -O - "$PEER_URL/sh" | head -c ${LARGE_BYTES} | wc -c)
  if [ "$size" -eq ${LARGE_BYTES} ]; then echo ok
  elif timeout "$WAIT" wget -q -Y off -O - "$PEER_URL/missing" 2>&1 | grep -q ' 404 '; then echo stalled
  else echo unreachable; fi
}
probe() {
  name=$1
  shift
  for pause in 0 2 2; do
    sleep $pause
    outcome=$("$@")
    [ "$outcome" = ok ] && break
  done
  echo "$name $outcome" >> "$RESULTS"
}
probe dns dns &
probe service tls "$KUBERNETES_SERVICE_HOST" "$KUBERNETES_SERVICE_PORT" &
[ -z "$API_HOST" ] || probe endpoint tls "$API_HOST" "$API_PORT" &
[ -z "$PEER_URL" ] || probe peer peer &
wait
`;

const OUTCOMES = ['ok', 'unreachable', 'wrong', 'stalled'] as const;
type Outcome = (typeof OUTCOMES)[number];

/** `endpoint` is the address behind the kubernetes Service. A probe that reported nothing is undefined. */
export type ProbeResults = Readonly<Record<'dns' | 'service' | 'endpoint' | 'peer', Outcome | undefined>>;

export function parseProbeResults(message: string): ProbeResults {
  const lines = message.split('\n', 20);
  const of = (probe: string): Outcome | undefined =>
    OUTCOMES.find((outcome) => lines.includes(`${probe} ${outcome}`));
  return { dns: of('dns'), service: of('service'), endpoint: of('endpoint'), peer: of('peer') };
}
