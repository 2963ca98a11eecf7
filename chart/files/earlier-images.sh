# shellcheck shell=sh
# Runs its arguments. For an image up to f747e274, it first translates them into the commands that the image has.
zk-entrypoint help controller >/dev/null 2>&1 && exec "$@"

read_stateful_set() {
  NODE_OPTIONS='' node -e '
    const read = (file) => fs.readFileSync("/var/run/secrets/kubernetes.io/serviceaccount/" + file, "utf8");
    const path = "/apis/apps/v1/namespaces/" + read("namespace") + "/statefulsets?fieldSelector=metadata.name=" + process.argv[1];
    const options = { host: "kubernetes.default.svc", path, ca: read("ca.crt"), headers: { authorization: "Bearer " + read("token") } };
    https.get(options, (response) => response.pipe(process.stdout));' "$1"
}

# An image ignores an UPGRADE_STEP that it does not know, and rejects an unknown step or flag with exit code 64.
case "$2 $3" in
  'upgrade-step check-size') shift 3 && exec env UPGRADE_STEP=check zk-entrypoint upgrade-step prepare "$@" ;;
  'upgrade-step check-rollback') shift 3 && exec env UPGRADE_STEP=check-rollback zk-entrypoint upgrade-step prepare "$@" ;;
  'upgrade-step wait-for-controller') exec env UPGRADE_STEP="$3" zk-entrypoint upgrade-step roll-out "$4" --timeout=ROLLOUT_TIMEOUT ;;
  'upgrade-step watch-image') "$@" || [ $? != 69 ] ;;
  check*)
    "$@" && exit
    code=$? && [ $code = 64 ] || exit $code
    # Without --memory-limit, the image would judge the heap by the limit of this small container.
    exec env ZK_HEAP_SIZE= JVMFLAGS= zk-entrypoint check --before-rollout
    ;;
  controller*)
    shift 2
    zk-entrypoint upgrade-step control "$@"
    code=$? && [ $code = 64 ] || exit $code
    echo 'This image has no controller, so it replaces the outdated pods only once after each start.'
    # Helm applies this Deployment before the StatefulSet.
    until read_stateful_set "$1" | grep -q "$UPGRADE_CHECKSUM"; do sleep 5; done
    until zk-entrypoint upgrade-step roll-out "$@"; do sleep 30; done
    touch /dev/shm/ready
    exec sleep infinity
    ;;
esac
