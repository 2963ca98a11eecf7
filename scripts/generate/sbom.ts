import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { readZipFiles } from '../lib/zip.mjs';

/** One entry of the image's software bill of materials (SBOM), in CycloneDX format. */
interface Component {
  readonly type: 'library' | 'application' | 'operating-system';
  readonly group?: string;
  readonly name: string;
  readonly version: string;
  /** The package URL, which identifies the package to vulnerability scanners. */
  readonly purl?: string;
  readonly hashes?: readonly { readonly alg: 'SHA-256'; readonly content: string }[];
}

/** Lists the installed packages in dpkg's status file. */
export function listDebianPackages(dpkgStatus: string, distribution: string): Component[] {
  return dpkgStatus.split('\n\n').flatMap((paragraph) => {
    const readField = (name: string) => new RegExp(`^${name}: (.*)$`, 'm').exec(paragraph)?.[1];
    const [name, version, arch] = [readField('Package'), readField('Version'), readField('Architecture')];
    if (name === undefined || version === undefined || readField('Status') !== 'install ok installed')
      return [];
    const purl = `pkg:deb/debian/${name}@${encodeURIComponent(version)}?arch=${arch}&distro=${distribution}`;
    return [{ type: 'library', name, version, purl }];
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
  const files = readZipFiles(zip, (name) => /^META-INF\/maven\/.+\/pom\.properties$/.test(name));
  return files.map(({ content }) => content.toString('latin1').replaceAll('\r', ''));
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

/** Builds the SBOM of the image in which this script runs. */
function buildSbom(): unknown {
  const readText = (path: string) => readFileSync(path, 'utf8');
  const [osRelease, javaRelease] = [
    readText('/etc/os-release'),
    readText(join(process.env['JAVA_HOME'] ?? '', 'release')),
  ];
  const debianCodename = readField(osRelease, 'VERSION_CODENAME');
  const packageJson = JSON.parse(readText('/usr/local/lib/zk-entrypoint/package.json'));
  const metafilePath = join(import.meta.dirname, 'metafile-cjs.json');
  const lockfilePath = join(import.meta.dirname, 'package-lock.json');
  const describeApplication = (name: string, version: string): Component => ({
    type: 'application',
    name,
    version,
  });
  return {
    bomFormat: 'CycloneDX',
    specVersion: '1.6',
    version: 1,
    metadata: { component: describeApplication('zk-entrypoint', packageJson.version) },
    components: [
      { type: 'operating-system', name: 'debian', version: readField(osRelease, 'VERSION_ID') },
      describeApplication('openjdk', readField(javaRelease, 'JAVA_VERSION')),
      describeApplication('node', process.versions.node),
      ...listBundledPackages(JSON.parse(readText(metafilePath)), JSON.parse(readText(lockfilePath))),
      ...describeJars(join(process.env['ZK_HOME'] ?? '', 'lib')),
      ...listDebianPackages(readText('/var/lib/dpkg/status'), debianCodename),
    ],
  };
}

if (process.argv[1] !== undefined && realpathSync(process.argv[1]) === import.meta.filename) {
  process.stdout.write(`${JSON.stringify(buildSbom(), null, 2)}\n`);
}
