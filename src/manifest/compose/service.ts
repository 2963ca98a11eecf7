import type { ImageProfile } from '../../config/compat/image-profile.ts';
import type { FileText, Variables } from '../../util/input.ts';
import type { YamlValue } from '../objects/yaml-value.ts';
import type { PodDescription, ResolvedPod } from '../pods/resolve-pod.ts';

/** A Compose file, with access to the files that it refers to. All paths are relative to the Compose file. */
export interface ComposeFile {
  /** The file name, such as `docker-compose.yml`, or `-` for standard input. */
  readonly name: string;
  readonly document: YamlValue;
  /** The images to check as if they were the zk-entrypoint image (--image). */
  readonly images?: readonly string[];
  /** The variables of the shell that runs the check. As in Compose, they take precedence over the .env file. */
  readonly shellVariables?: Variables;
  read(path: string): FileText;
  /**
   * Returns the owner and mode of a host directory. The method is absent where ownership does not matter, as with
   * Docker Desktop.
   */
  readOwnership?(path: string): Ownership | 'missing' | 'unknown';
}

export interface Ownership {
  readonly uid: number;
  readonly gid: number;
  readonly mode: number;
}

export interface ComposeContext extends ComposeFile {
  /** The variables for interpolation: those of the shell, and those from the .env file next to the Compose file. */
  readonly dotenv: Variables;
}

export interface ComposeMount {
  /** The path in the container. */
  readonly target: string;
  readonly isAnonymous?: boolean;
  /** The host path of a bind mount. */
  readonly source?: string | undefined;
  /** The content of the mounted file, if the mount is a Compose config or secret. */
  readonly file?: ReturnType<PodDescription['readMountedFile']>;
}

/** A service that runs ZooKeeper, with its resolved settings. */
export interface ComposeService {
  readonly name: string;
  /** The name of the service in messages, such as `service/zk`. */
  readonly title: string;
  /** The definition of the service as parsed YAML. */
  readonly tree: YamlValue;
  /** The image and command of the service, in the form of a Kubernetes container. */
  readonly container: YamlValue;
  readonly imageProfile: ImageProfile['id'] | undefined;
  readonly mounts: readonly ComposeMount[];
  /** The configuration with which the service's container would start. It is resolved like that of a Kubernetes pod. */
  readonly pod: ResolvedPod;
}
