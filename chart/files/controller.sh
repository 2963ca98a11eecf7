# shellcheck shell=sh
zk-entrypoint upgrade-step control "$@"
code=$? && [ $code = 64 ] || exit $code

echo 'This image has no controller, so it replaces the outdated pods only once after each start.'
read_stateful_set() {
  node -e '
    const read = (file) => fs.readFileSync("/var/run/secrets/kubernetes.io/serviceaccount/" + file, "utf8");
    const path = "/apis/apps/v1/namespaces/" + read("namespace") + "/statefulsets?fieldSelector=metadata.name=" + process.argv[1];
    const options = { host: "kubernetes.default.svc", path, ca: read("ca.crt"), headers: { authorization: "Bearer " + read("token") } };
    https.get(options, (response) => response.pipe(process.stdout));' "$1"
}
# Helm applies this Deployment before the StatefulSet.
until read_stateful_set "$1" | grep -q "$UPGRADE_CHECKSUM"; do sleep 5; done
until zk-entrypoint upgrade-step roll-out "$@"; do sleep 30; done
touch /dev/shm/ready
exec sleep infinity
