import { createFinding, type Finding } from '../../findings/finding.ts';
import { classifyProbeCommand, type ProbeClassification } from '../checks/probe-commands.ts';
import { entriesAt, stringAt, stringsAt, valueAt } from '../objects/yaml-value.ts';
import type { ComposeService } from './service.ts';

function classifyHealthcheck({ tree, pod, container }: ComposeService): ProbeClassification | undefined {
  if (valueAt(tree, 'healthcheck', 'disable') === true) return undefined;
  const commandLine =
    stringAt(tree, 'healthcheck', 'test') ?? stringsAt(tree, 'healthcheck', 'test').slice(1).join(' ');
  return commandLine === '' ? undefined : classifyProbeCommand({ pods: [pod], container }, commandLine);
}

/**
 * Reports a Compose healthcheck that can never pass. It also reports a deadlock: the healthcheck needs a quorum, but
 * another member starts only after the healthcheck has passed.
 */
export function* checkHealthcheck(
  service: ComposeService,
  peers: readonly ComposeService[],
): Generator<Finding> {
  const { kind, target, failureReason } = classifyHealthcheck(service) ?? {};
  const subject = `${service.title} healthcheck`;
  if (kind === 'never')
    yield createFinding('ZK-MANIFEST-026', {
      subject,
      problem: `the healthcheck uses ${target}, but ${failureReason}, so the service never becomes healthy`,
      remedy: 'use test: [CMD, zk-ready], and set ZK_READINESS=serving so that it passes only with a quorum',
    });
  const dependentService = peers.find(({ tree }) =>
    entriesAt(tree, 'depends_on').some(
      ([name, dependency]) =>
        name === service.name && stringAt(dependency, 'condition') === 'service_healthy',
    ),
  );
  if (kind === 'quorum' && dependentService !== undefined)
    yield createFinding('ZK-MANIFEST-003', {
      subject,
      problem: `the healthcheck uses ${target}, which needs a quorum, but a new ensemble needs all its members, and ${dependentService.name} starts only after the healthcheck passes`,
      remedy: `use condition: service_started in the depends_on of ${dependentService.name}`,
    });
}
