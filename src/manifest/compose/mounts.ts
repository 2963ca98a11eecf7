import { listAt, stringAt, type YamlValue } from '../objects/yaml-value.ts';
import { interpolate } from './interpolate.ts';
import type { ComposeContext, ComposeMount } from './service.ts';

/**
 * Lists the volumes, configs and secrets of a service, longest target path first. Volumes may be written as `./conf:/conf:ro`,
 * `c:/zk:/data`, `volume:/data` or `{ source, target }`.
 */
export function listMounts(service: YamlValue, context: ComposeContext): ComposeMount[] {
  const volumes = listAt(service, 'volumes').flatMap((volume) => {
    const shortSyntax = interpolate(stringAt(volume) ?? '', context.dotenv).value;
    const [, shortSource, shortTarget] = /^(?:((?:[a-z]:)?[^:]+):)?(\/[^:]*)/i.exec(shortSyntax) ?? [];
    const target = (stringAt(volume, 'target') ?? shortTarget)?.replace(/\/+$/, '');
    const longSyntaxSource = stringAt(volume, 'source');
    const writtenSource =
      longSyntaxSource === undefined ? shortSource : interpolate(longSyntaxSource, context.dotenv).value;
    const source = writtenSource?.replace(/^~(?=\/|$)/, () => context.shellVariables?.['HOME'] ?? '~');
    // A volume is anonymous if it has no source. An entry that contains a variable is not counted as anonymous, because
    // the variable may provide the source.
    const isAnonymous = source === undefined && !(stringAt(volume) ?? '').includes('$');
    return target
      ? [{ target, isAnonymous, source: source && !/^\w[\w.-]*$/.test(source) ? source : undefined }]
      : [];
  });
  const fileMounts = [
    ...listFileMounts('configs', service, context),
    ...listFileMounts('secrets', service, context),
  ];
  return [...volumes, ...fileMounts].toSorted((a, b) => b.target.length - a.target.length);
}

/** Lists the configs or secrets of a service. Each entry is a name or `{ source, target }`. */
function listFileMounts(
  kind: string,
  service: YamlValue,
  { document, dotenv, read }: ComposeContext,
): ComposeMount[] {
  const isSecret = kind === 'secrets';
  return listAt(service, kind).map((entry) => {
    const name = stringAt(entry, 'source') ?? stringAt(entry) ?? '';
    const target = stringAt(entry, 'target') ?? name;
    const path = stringAt(document, kind, name, 'file');
    const content = stringAt(document, kind, name, 'content');
    const file = path === undefined ? undefined : read(interpolate(path, dotenv).value);
    const text = file?.ok ? String(file.bytes ?? file.text) : content && interpolate(content, dotenv).value;
    return {
      target: target.startsWith('/') ? target : `${isSecret ? '/run/secrets' : ''}/${target}`,
      file: text === undefined ? 'unavailable' : { text, secret: isSecret },
    };
  });
}
