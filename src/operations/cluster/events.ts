import { escapeControlChars } from '../../util/escape.ts';
import { ignoreFailure, type Session } from '../session.ts';
import { getName, type Pod, type Resources } from './resources.ts';

const TIMEOUT_MS = 10_000;
/** Unlike the kubelet's events, these do not show that a pod has got past its mounts. */
const CONTROL_PLANE_REASONS = ['Scheduled', 'SuccessfulAttachVolume'];

/** Returns the events of an object, oldest first. */
export async function listEvents({ cluster }: Session, name: string): Promise<Resources['events']> {
  const result = await cluster
    .get(['events'], { fieldSelector: `involvedObject.name=${name}`, timeoutMs: TIMEOUT_MS })
    .catch(ignoreFailure);
  return (result?.events ?? [])
    .filter(({ involvedObject }) => involvedObject.name === name)
    .toSorted((a, b) => a.lastTimestamp.localeCompare(b.lastTimestamp));
}

/** Returns the message of an object's last event, if that is a warning. */
export async function findWarning(session: Session, name: string): Promise<string | undefined> {
  const event = (await listEvents(session, name)).at(-1);
  return event?.type === 'Warning' ? escapeControlChars(event.message) : undefined;
}

/** Returns an event for each pod that is waiting for a volume. The status of such a pod says only ContainerCreating. */
export async function findMountFailures(
  session: Session,
  pods: readonly Pod[],
): Promise<Resources['events']> {
  const findFailure = async (pod: Pod) => {
    const event = (await listEvents(session, getName(pod))).findLast(
      ({ reason }) => !CONTROL_PLANE_REASONS.includes(reason),
    );
    // An earlier pod had the same name.
    return event?.reason === 'FailedMount' && event.lastTimestamp >= pod.metadata.creationTimestamp
      ? [event]
      : [];
  };
  const pending = pods.filter(({ status }) => status.phase === 'Pending');
  return (await Promise.all(pending.map(findFailure))).flat();
}
