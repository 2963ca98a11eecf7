import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { ZipBuffer } from 'node:zlib';

/** One entry of the image's software bill of materials (SBOM), in CycloneDX format. */
interface Component {
  readonly type: 'library' | 'application' | 'operating-system';
  readonly group?: string;
  readonly name: string;
  readonly version: string;
  /** The package URL, which identifies the package to vulnerability scanners. */
  readonly purl?: string;
  /** The identifier in the National Vulnerability Database, for software that no package registry covers. */
  readonly cpe?: string;
  readonly properties?: readonly { readonly name: string; readonly value: string }[];
  readonly hashes?: readonly { readonly alg: 'SHA-256'; readonly content: string }[];
}

/**
 * Lists the installed packages in dpkg's status file. Debian's advisories name source packages, such as glibc for libc6.
 * Trivy reads them from its own properties, and Grype from the `upstream` qualifier. Grype finds no advisories if `distro`
 * is a code name, such as trixie.
 */
export function listDebianPackages(dpkgStatus: string, debianVersion: string): Component[] {
  return dpkgStatus.split('\n\n').flatMap((paragraph) => {
    const readField = (name: string) => new RegExp(`^${name}: (.*)$`, 'm').exec(paragraph)?.[1];
    const [name, version, arch] = [readField('Package'), readField('Version'), readField('Architecture')];
    if (name === undefined || version === undefined || readField('Status') !== 'install ok installed')
      return [];
    const [, source = name, sourceVersion = version] =
      /^(\S+)(?: \((.+)\))?$/.exec(readField('Source') ?? '') ?? [];
    const upstream = encodeURIComponent(`${source}@${sourceVersion}`);
    const purl = `pkg:deb/debian/${name}@${encodeURIComponent(version)}?arch=${arch}&distro=debian-${debianVersion}&upstream=${upstream}`;
    const properties = [
      { name: 'aquasecurity:trivy:SrcName', value: source },
      { name: 'aquasecurity:trivy:SrcVersion', value: sourceVersion },
    ];
    return [{ type: 'library', name, version, purl, properties }];
  });
}

/** Parses the file name of a jar. `netty-codec-4.1.48.Final.jar` is version 4.1.48.Final of netty-codec. */
function parseJarName(file: string): { name: string; version: string } {
  const [, name = file.replace(/\.jar$/, ''), version = 'unknown'] =
    /^(.+?)-(\d[\w.+-]*)\.jar$/.exec(file) ?? [];
  return { name, version };
}

/** Lists the npm packages that were bundled, with the versions from the lockfile. */
export function listBundledPackages(
  { inputs }: { readonly inputs: Readonly<Record<string, unknown>> },
  { packages }: { readonly packages: Readonly<Record<string, { readonly version?: string }>> },
): Component[] {
  const packagePaths = Object.keys(inputs).flatMap(
    (path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? [],
  );
  return [...new Set(packagePaths)].toSorted().map((packagePath) => {
    const name = packagePath.slice(packagePath.lastIndexOf('node_modules/') + 'node_modules/'.length);
    const version = packages[packagePath]?.version ?? 'unknown';
    return { type: 'library', name, version, purl: `pkg:npm/${name.replace('@', '%40')}@${version}` };
  });
}

/** Reads the pom.properties files that Maven stores in a jar. */
function readMavenProperties(zip: Buffer): string[] {
  const files = [...new ZipBuffer(zip)].filter(([name]) =>
    /^META-INF\/maven\/.+\/pom\.properties$/.test(name),
  );
  return files.map(([, entry]) => entry.contentSync().toString('latin1').replaceAll('\r', ''));
}

/** The Maven groups of jars in ZooKeeper's distributions that may have no pom.properties. */
const MAVEN_GROUPS_BY_JAR_NAME: readonly (readonly [RegExp, string])[] = [
  [/^zookeeper/, 'org.apache.zookeeper'],
  [/^snappy-java$/, 'org.xerial.snappy'],
  [/^netty/, 'io.netty'],
  [/^log4j$/, 'log4j'],
];

/**
 * Describes a jar by its Maven coordinates, which vulnerability scanners look up. If the Maven group is
 * unknown, the package URL has the type `generic`.
 */
export function describeJar(file: string, content: Buffer): Component {
  const parsedFileName = parseJarName(file);
  // Debian adds a major version to some names, as in jetty9-http.
  const baseName = parsedFileName.name.replace(/^([a-z]+)\d+(?=-|$)/, '$1');
  // A jar also contains the pom.properties files of the dependencies that are shaded into it. Select the file
  // whose artifactId matches the name of the jar.
  const pomProperties = readMavenProperties(content).find((text) =>
    [parsedFileName.name, baseName].some((name) => `.${readField(text, 'artifactId')}`.endsWith(`.${name}`)),
  );
  const group =
    pomProperties === undefined
      ? MAVEN_GROUPS_BY_JAR_NAME.find(([pattern]) => pattern.test(parsedFileName.name))?.[1]
      : readField(pomProperties, 'groupId');
  const name = pomProperties === undefined ? parsedFileName.name : readField(pomProperties, 'artifactId');
  // Take the version from the file name, because Debian's pom.properties can contain a placeholder. Strip a
  // classifier (2.0.66.Final-linux-x86_64, 3.30.14-jdk8) and a leading release series (1.2-1.2.17).
  const version = parsedFileName.version
    .replace(/-(?:(?:linux|osx|windows)-.*|jdk\d+)$/, '')
    .replace(/^[\d.]+-(?=\d+\.)/, '');
  const purl = `pkg:${group === undefined ? 'generic' : `maven/${group}`}/${name}@${encodeURIComponent(version)}`;
  const hash = createHash('sha256').update(content).digest('hex');
  return {
    type: 'library',
    ...(group && { group }),
    name,
    version,
    purl,
    hashes: [{ alg: 'SHA-256', content: hash }],
  };
}

function describeJars(directory: string): Component[] {
  const files = readdirSync(directory).filter((name) => name.endsWith('.jar'));
  return files.toSorted().map((file) => describeJar(file, readFileSync(join(directory, file))));
}

function readField(text: string, name: string): string {
  return new RegExp(`^${name}="?([^"\n]*)"?$`, 'm').exec(text)?.[1] ?? 'unknown';
}

/**
 * Lists the Go version and the modules that a program was built with (`go version -m`). The main module needs `version`,
 * because a build from a source archive does not record it.
 */
export function listGoModules(program: Buffer, version: string): Component[] {
  const text = program.toString('latin1');
  const [, goVersion] = /\xff Go buildinf:.{19}go(\d+(?:\.\d+)+)/s.exec(text) ?? [];
  const [, mainModule] = /^mod\t(\S+)\t/m.exec(text) ?? [];
  if (goVersion === undefined || mainModule === undefined)
    throw new Error('the program has no Go build information');
  // A line that starts with => replaces the module before it. A local replacement belongs to the main module.
  const dependencies = [...text.matchAll(/^(?:dep|=>)\t(\S+)\t(v\S+)(?:\t.*)?\n(?!=>)/gm)];
  const modules = new Map([
    [mainModule, version],
    ['stdlib', `v${goVersion}`],
    ...dependencies.map(([, name = '', version = '']) => [name, version] as const),
  ]);
  return [...modules].map(([name, version]) => ({
    type: name === mainModule ? 'application' : 'library',
    name,
    version,
    purl: `pkg:golang/${name}@${encodeURIComponent(version)}`,
  }));
}

const readText = (path: string) => readFileSync(path, 'utf8');
const readOsRelease = () => readText('/etc/os-release');
const readDebianPackages = (path: string) =>
  listDebianPackages(readText(path), readField(readOsRelease(), 'VERSION_ID'));

function listServerComponents(): Component[] {
  const { node } = process.versions;
  const readJson = (name: string) => JSON.parse(readText(join(import.meta.dirname, name)));
  return [
    // The Java runtime is a subset of Debian's package, which is not installed in the image.
    ...readDebianPackages(join(import.meta.dirname, 'java.status')),
    // This is the official build. Trivy has advisories for Node.js only in Bitnami's database, which uses the same versions.
    {
      type: 'application',
      name: 'node',
      version: node,
      purl: `pkg:bitnami/node@${node}`,
      cpe: `cpe:2.3:a:nodejs:node.js:${node}:*:*:*:*:*:*:*`,
    },
    ...listBundledPackages(readJson('metafile-cjs.json'), readJson('package-lock.json')),
    ...describeJars(join(process.env['ZK_HOME'] ?? '', 'lib')),
  ];
}

/** Lists kubectl and rclone, unless the image has Debian's packages of them. */
function listBackupComponents(): Component[] {
  const versionArguments = { kubectl: ['version', '--client'], rclone: ['version'] };
  return Object.entries(versionArguments).flatMap(([name, args]) => {
    const path = `/usr/local/bin/${name}`;
    if (!existsSync(path)) return [];
    const [version = 'unknown'] = /v\d+\.\d+\.\d+/.exec(execFileSync(path, args, { encoding: 'utf8' })) ?? [];
    return listGoModules(readFileSync(path), version);
  });
}

/** Builds the SBOM of the image in which this script runs. */
function buildSbom(name: string, version: string, components: readonly Component[]): unknown {
  const allComponents: Component[] = [
    { type: 'operating-system', name: 'debian', version: readField(readOsRelease(), 'VERSION_ID') },
    ...components,
    ...readDebianPackages('/var/lib/dpkg/status'),
  ];
  return {
    bomFormat: 'CycloneDX',
    specVersion: '1.6',
    version: 1,
    metadata: { component: { type: 'application', name, version } },
    // CycloneDX forbids duplicates, and kubectl and rclone share modules.
    components: [
      ...new Map(allComponents.map((component) => [JSON.stringify(component), component])).values(),
    ],
  };
}

// Usage: sbom.ts [--backup VERSION]
if (process.argv[1] !== undefined && realpathSync(process.argv[1]) === import.meta.filename) {
  const [flag, version = ''] = process.argv.slice(2);
  const sbom =
    flag === '--backup'
      ? buildSbom('zk-entrypoint-backup', version, listBackupComponents())
      : buildSbom(
          'zk-entrypoint',
          JSON.parse(readText('/usr/local/lib/zk-entrypoint/package.json')).version,
          listServerComponents(),
        );
  process.stdout.write(`${JSON.stringify(sbom, null, 2)}\n`);
}
