/** Rewrites the READMEs for a release, so that they install the published image and chart. */

export interface Release {
  /** The full name of the image, with its tag. */
  readonly image: string;
  /** The OCI repository that has the chart, such as `oci://registry.example/team/charts`. */
  readonly chartRepository: string;
  readonly version: string;
  /** The URL of the repository's files at the release's tag. */
  readonly filesUrl: string;
}

/**
 * Replaces text, and throws if the text is not found. Otherwise, rewording a file would silently publish it with the
 * values of a local build.
 */
export function replaceRequiredText(text: string, search: string | RegExp, replacement: string): string {
  const result = text.replaceAll(search, () => replacement);
  if (result === text)
    throw new Error(`cannot find "${String(search).trim()}"; run this once, in a clean checkout`);
  return result;
}

function useRelease(text: string, { image, chartRepository, version }: Release): string {
  return (
    text
      .replaceAll(' --set image.registry=registry.example', '')
      // Helm cannot read a values file inside a packaged chart.
      .replaceAll(
        /^(helm install zk chart) -f chart\//gm,
        `helm pull ${chartRepository}/zookeeper --version ${version} --untar\n$1 -f zookeeper/`,
      )
      .replaceAll(
        /(helm (?:install|upgrade) zk) chart\b/g,
        `$1 ${chartRepository}/zookeeper --version ${version}`,
      )
      .replaceAll(' zk-entrypoint:3.9', ` ${image}`)
  );
}

export function rewriteProjectReadme(readme: string, release: Release): string {
  const withoutBuild = replaceRequiredText(readme, /^\*\*No image is published yet\*\*.*\n\n/gm, '');
  return useRelease(
    replaceRequiredText(withoutBuild, /^(scripts\/build-image|kind load)\b.*\n/gm, ''),
    release,
  );
}

/** The packaged chart also gets the first commands of `installGuide`, because its README is all that a chart registry shows. */
export function rewriteChartReadme(readme: string, installGuide: string, release: Release): string {
  const { chartRepository, version, filesUrl } = release;
  const [commands = ''] = /^```sh\nhelm install.*?^```$/ms.exec(installGuide) ?? [];
  const replacements = [
    ['## Install\n', `## Install\n\n${useRelease(commands, release)}\n`],
    [/version: \S+, repository: "file:[^"]+"/g, `version: ${version}, repository: "${chartRepository}"`],
    // The packaged chart does not contain the manual.
    ['](../', `](${filesUrl}/`],
  ] as const;
  return replacements.reduce(
    (text, [search, replacement]) => replaceRequiredText(text, search, replacement),
    useRelease(readme, release),
  );
}
