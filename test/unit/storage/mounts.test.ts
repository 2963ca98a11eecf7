import { describe, expect, it } from 'vitest';
import { checkMountPersistence, isUserMount } from '../../../src/storage/mounts.ts';
import { classifyPlatform, findMountForPath, parseMountInfo } from '../../../src/util/mounts.ts';

const mountinfoLine = (root: string, point: string, type: string) =>
  `36 35 98:0 ${root} ${point} rw,relatime shared:1 - ${type} /dev/x rw`;
const POD_VOLUMES = '/var/lib/kubelet/pods/1/volumes';
const mounts = parseMountInfo(
  [
    mountinfoLine('/', '/', 'overlay'),
    mountinfoLine('/', '/zk', 'ext4'),
    mountinfoLine(`${POD_VOLUMES}/kubernetes.io~empty-dir/d`, '/empty', 'ext4'),
    mountinfoLine('/', '/memory', 'tmpfs'),
    mountinfoLine('/', '/with\\040blank', 'xfs'),
    'no mount at all',
  ].join('\n'),
);
const mountedAt = (path: string) => ({ path, mount: findMountForPath(mounts, path) });
const findingCodes = (path: string, platform: Parameters<typeof checkMountPersistence>[1]) =>
  [...checkMountPersistence([mountedAt(path)], platform)].map(({ severity, code }) => `${severity} ${code}`);

describe('finding the mount of a path', () => {
  it.each([
    ['/zk/data', '/zk'],
    ['/zk', '/zk'],
    ['/zkother', '/'],
    ['/with blank/data', '/with blank'],
  ])('a path is matched to the closest mount point that contains it (%s is on %s)', (path, point) =>
    expect(findMountForPath(mounts, path)?.mountPoint).toBe(point),
  );

  it('if two mounts have the same mount point, the later one is used, because it hides the first', () => {
    const twice = parseMountInfo(
      [mountinfoLine('/', '/zk', 'ext4'), mountinfoLine('/', '/zk', 'tmpfs')].join('\n'),
    );
    expect(findMountForPath(twice, '/zk/data')?.type).toBe('tmpfs');
  });
});

describe('the check for non-persistent storage', () => {
  it.each<[string, Parameters<typeof checkMountPersistence>[1], string[]]>([
    ['/zk/data', 'kubernetes', []],
    ['/data', 'kubernetes', ['error ZK-VOLUME-017']],
    ['/data', 'container', ['warning ZK-VOLUME-018']],
    ['/data', 'machine', []],
    ['/empty/data', 'kubernetes', ['warning ZK-VOLUME-018']],
    ['/memory/data', 'container', ['warning ZK-VOLUME-018']],
    ['/memory/data', 'machine', []],
  ])(
    'a data directory causes a warning or an error only if its data would be lost with the container or pod (path: %s; platform: %s; expected: %j)',
    (path, platform, expected) => expect(findingCodes(path, platform)).toEqual(expected),
  );

  it('a data directory causes no warning if the mounts are unknown', () => {
    expect([
      ...checkMountPersistence([{ path: '/data', mount: findMountForPath([], '/data') }], 'kubernetes'),
    ]).toEqual([]);
  });
});

describe('detecting anonymous container volumes', () => {
  const ID = 'ab'.repeat(32);
  const findingsFor = (root: string, platform: Parameters<typeof checkMountPersistence>[1]) => {
    const [mount] = parseMountInfo(mountinfoLine(root, '/var/lib/zookeeper', 'ext4'));
    const findings = checkMountPersistence([{ path: '/var/lib/zookeeper/data', mount }], platform);
    return [isUserMount(mount), ...findings.map(({ code }) => code)];
  };

  it.each([
    ['Docker', `/var/lib/docker/volumes/${ID}/_data`],
    ['Docker with a disk for its volumes', `/${ID}/_data`],
    ['Podman', `/home/me/.local/share/containers/storage/volumes/${ID}/_data`],
    ['containerd', `/var/lib/containerd/io.containerd.grpc.v1.cri/containers/${ID}/volumes/${ID}`],
    ['CRI-O', `/containers/storage/overlay-containers/${ID}/userdata/mounts/${ID}`],
  ])('an anonymous volume is reported as non-persistent storage (container runtime: %s)', (_, root) => {
    expect(findingsFor(root, 'kubernetes')).toEqual([false, 'ZK-VOLUME-017']);
    expect(findingsFor(root, 'container')).toEqual([false, 'ZK-VOLUME-018']);
    expect(findingsFor(root, 'machine')).toEqual([false, 'ZK-VOLUME-018']);
  });

  it.each([
    '/var/lib/docker/volumes/project_data/_data',
    `/var/lib/docker/volumes/${ID}/_data/local-path-provisioner/pvc-1_default_data-zk-0`,
  ])('a named or provisioned volume is not mistaken for an anonymous volume (path: %s)', (root) =>
    expect(findingsFor(root, 'kubernetes')).toEqual([true]),
  );
});

describe('platform detection', () => {
  it.each([
    ['overlay', '10.0.0.1', 'kubernetes'],
    ['overlay', undefined, 'container'],
    ['ext4', undefined, 'machine'],
    ['ext4', '', 'machine'],
  ])(
    'the platform (Kubernetes, container or plain machine) is detected from the root file system and KUBERNETES_SERVICE_HOST (file system: %s; variable: %s; expected: %s)',
    (type, host, expected) =>
      expect(classifyPlatform(parseMountInfo(mountinfoLine('/', '/', type)), host)).toBe(expected),
  );
});
