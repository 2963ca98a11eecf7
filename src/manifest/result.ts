import type { ImageProfile } from '../config/compat/image-profile.ts';
import { explainSettings, type SettingExplanation } from '../config/render/masked-plan.ts';
import { maskSecretValues } from '../config/settings/mask.ts';
import { settingEntries } from '../config/settings/table.ts';
import { GIVEN_FLAGS_VARIABLE, readGivenFlags } from '../config/start-zookeeper-flags.ts';
import { createFinding, type Finding, nameOverridingFlags } from '../findings/finding.ts';
import { applyFindingPolicy } from '../findings/store.ts';
import type { ReachablePort } from './access/pod-access.ts';
import { findMissingPrograms } from './checks/missing-programs.ts';
import { stringAt, type YamlValue } from './objects/yaml-value.ts';
import { getCommandLine, isKnownCommand, isKnownImage, lacksEntrypoint } from './pods/command.ts';
import type { ResolvedPod } from './pods/resolve-pod.ts';
import { findZkServerCall } from './pods/zk-server.ts';

/**
 * An error, warning or note about a workload. If it applies to only some pods of the workload, `pods` lists their
 * names.
 */
export interface PodFinding extends Finding {
  readonly pods?: readonly string[];
}

/** The result of checking one Kubernetes workload or one Compose service. */
export interface CheckResult {
  /** The kind and name of the workload or service, such as `StatefulSet/zk` or `service/zk`. */
  readonly title: string;
  /**
   * True if the workload or service runs a ZooKeeper server that can be checked. The field name is part of the JSON
   * output.
   */
  readonly ours: boolean;
  /**
   * True if the check was complete. It is false if the workload or service was skipped, or if its command or a
   * setting is unknown. In that case, the server may fail to start even though no error is reported.
   */
  readonly checked: boolean;
  readonly pods: readonly string[];
  readonly findings: readonly PodFinding[];
  /** The ports of the first pod. Empty if its settings are invalid. */
  readonly access: readonly ReachablePort[];
  /**
   * If the manifest uses another ZooKeeper image, the zk-entrypoint settings that the first pod's variables translate
   * to.
   */
  readonly settings?: readonly SettingExplanation[];
  /** The variables among `settings` that are unset or have their default value. Not part of the JSON output. */
  readonly defaultedSettings?: readonly string[];
  /** True for a Compose service, and false for a Kubernetes workload. Not part of the JSON output. */
  readonly isComposeService?: boolean;
}

interface CheckInput extends Pick<CheckResult, 'title' | 'isComposeService' | 'access'> {
  readonly container: YamlValue;
  readonly imageProfile: ImageProfile['id'] | undefined;
  readonly pods: readonly ResolvedPod[];
  /** The problems in the manifest itself. The problems that the `start` command would report are in `pods` instead. */
  readonly findings: readonly Finding[];
}

/**
 * Builds the check result for one workload or service. If it uses another ZooKeeper image, the result also has a note
 * about that image, and the translated settings.
 *
 * Secret values are masked in all messages. The individual lines and words of a secret are masked too, because a
 * message may quote only part of a value.
 */
export function buildCheckResult({
  title,
  isComposeService = false,
  pods,
  findings,
  container,
  imageProfile,
  access,
}: CheckInput): CheckResult {
  const secrets = pods.flatMap((pod) => pod.secrets);
  const maskSecrets = (text: string) => maskSecretValues(text, secrets);
  const otherImageFinding = createFinding('ZK-MANIFEST-031', {
    subject: `${title} image`,
    problem: `${stringAt(container, 'image')} is another ZooKeeper image, so the manifest is checked as if it used the zk-entrypoint image`,
    remedy: 'switch to the zk-entrypoint image, and resolve the other findings (docs/migration.md)',
  });
  const missingProgramFinding = createFinding('ZK-MANIFEST-052', {
    subject: `${title} image`,
    problem: `the container runs zk-entrypoint, but ${stringAt(container, 'image')} is another ZooKeeper image, which does not contain it`,
    remedy: 'use the zk-entrypoint image, or pass this name to --image if it is your own build of that image',
  });
  const isCommandKnown = isKnownCommand(getCommandLine(container));
  const givenFlags = readGivenFlags({
    [GIVEN_FLAGS_VARIABLE]: pods[0]?.variables.get(GIVEN_FLAGS_VARIABLE)?.text,
  });
  const allFindings = [
    ...(lacksEntrypoint(container) ? [missingProgramFinding] : imageProfile ? [otherImageFinding] : []),
    ...(isCommandKnown ? [] : [describeCustomCommand(title, container)]),
    ...mergePodFindings(pods),
    ...findings.map((finding) => nameOverridingFlags(finding, givenFlags)),
    ...checkBackgroundStart(title, container),
  ].map((finding) => ({
    ...finding,
    problem: maskSecrets(finding.problem),
    remedy: maskSecrets(finding.remedy),
  }));
  const isFullyChecked = isCommandKnown && pods.every((pod) => pod.isFullyChecked);
  const baseResult = {
    title,
    isComposeService,
    ours: true,
    checked: isFullyChecked,
    pods: pods.map(({ name }) => name),
    access: access.map((port) => ({ ...port, address: maskSecrets(port.address) })),
  };
  const [firstPod] = pods;
  if (firstPod === undefined) return { ...baseResult, findings: allFindings };
  const resultWithFindings = {
    ...baseResult,
    findings: applyFindingPolicy(allFindings, firstPod.resolution.settings),
  };
  if (imageProfile === undefined || firstPod.ensemble === undefined) return resultWithFindings;
  const settings = explainSettings(firstPod.resolution).map((setting) => ({
    ...setting,
    value: maskSecrets(setting.value),
  }));
  const { origins, settings: settingValues } = firstPod.resolution;
  const defaultedSettings = settingEntries
    .filter(([key]) => origins.get(key)?.kind === 'default' || settingValues[key] === undefined)
    .map(([, { variable }]) => variable);
  return { ...resultWithFindings, settings, defaultedSettings };
}

function describeCustomCommand(title: string, container: YamlValue): Finding {
  const subject = `${title} command`;
  const programs = findMissingPrograms(container);
  const names = [...new Set(programs.map(({ name }) => name))].join(', ');
  const missingText = `calls ${names}, which the zk-entrypoint image does not include`;
  if (programs.some(({ isFatal }) => isFatal))
    return createFinding('ZK-MANIFEST-055', {
      subject,
      problem: `the command ${missingText}`,
      remedy: /gosu|su-exec/.test(names)
        ? 'start the server directly, because zk-entrypoint switches from root to ZK_USER by itself'
        : 'remove that call, or build an image that adds the program',
    });
  return createFinding('ZK-MANIFEST-043', {
    subject,
    problem: `the container runs a custom command or script, which is not checked and ${names ? missingText : 'may need programs or files from another image'}`,
    remedy:
      'remove the command if it only sets the server id or writes zoo.cfg, or test it in a container (docs/migration.md lists the contents of the image)',
  });
}

/**
 * Reports an error if the container's command starts the server in the background and returns, which ends the
 * container.
 */
function checkBackgroundStart(title: string, container: YamlValue): Finding[] {
  if (!findZkServerCall(getCommandLine(container))?.exitsAtOnce) return [];
  return [
    createFinding('ZK-MANIFEST-042', {
      subject: `${title} command`,
      problem: 'the command starts ZooKeeper in the background and then returns, so the container exits',
      remedy: 'use zk-entrypoint start, or zkServer.sh start-foreground',
    }),
  ];
}

/**
 * Merges the findings that are identical in several pods. Findings that apply to all pods come first. Each of the
 * remaining findings gets the list of the pods that it applies to.
 */
function mergePodFindings(pods: readonly ResolvedPod[]): PodFinding[] {
  const findingsWithPodName = pods.flatMap(({ name, findings }) =>
    findings.map((finding) => ({ name, finding })),
  );
  return [...Map.groupBy(findingsWithPodName, ({ finding }) => JSON.stringify(finding)).values()]
    .flatMap((group): PodFinding[] => {
      const podNames = [...new Set(group.map(({ name }) => name))];
      return group
        .slice(0, 1)
        .map(({ finding }) => (podNames.length === pods.length ? finding : { ...finding, pods: podNames }));
    })
    .toSorted((a, b) => Number('pods' in a) - Number('pods' in b));
}

/** Builds the result for a workload or service that is not checked, with a note that gives the reason. */
export function buildSkippedResult(title: string, container: YamlValue): CheckResult {
  const isKnown = isKnownImage(container);
  const note = createFinding('ZK-MANIFEST-001', {
    subject: title,
    problem: isKnown
      ? 'the container is not checked, because its command is not known to start a ZooKeeper server'
      : 'the container is not checked, because its image and command are not recognized',
    remedy: isKnown
      ? 'if it should run ZooKeeper, set the command to zk-entrypoint start'
      : 'if it should run ZooKeeper, specify its image with --image',
  });
  return { title, ours: false, checked: false, pods: [], findings: [note], access: [] };
}
