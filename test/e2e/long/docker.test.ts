import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';

const root = join(import.meta.dirname, '../../..');
const withDocker = join(root, 'scripts/with-docker');
const TIMEOUT_MS = 2_400_000;

/** The engine exists only while one command runs, so all steps are in one script. */
const STEPS = `
  docker buildx version
  scripts/build-image --engine docker --tag zk:test
  scripts/build-image --engine docker --target backup --tag zk:test-backup
  docker run --rm --network none --entrypoint rclone zk:test-backup version
  for image in zk:test zk:test-plain zk:test-root; do
    container=$(docker run --detach --network none --env ZK_REPLICAS=1 "$image")
    until docker exec "$container" zk-entrypoint sanity; do
      test "$(docker inspect --format '{{.State.Running}}' "$container")" = true
      sleep 1
    done
    docker stop --time 60 "$container"
    echo "$image exited with $(docker wait "$container")"
  done`;

// The other container tests prefer Podman, whereas the release workflow and most users build with Docker.
it.skipIf(process.getuid?.() !== 0)(
  'Docker Engine builds the four images with BuildKit, and each server image accepts writes and stops cleanly',
  async () => {
    const options = { cwd: root, all: true, reject: false, timeout: TIMEOUT_MS - 60_000 } as const;
    const { exitCode, all } = await execa(withDocker, ['bash', '-euc', STEPS], options);
    expect(exitCode, all).toBe(0);
    expect(all.match(/^\S+ exited with \d+$/gm)).toEqual(
      ['zk:test', 'zk:test-plain', 'zk:test-root'].map((image) => `${image} exited with 0`),
    );
  },
  TIMEOUT_MS,
);
