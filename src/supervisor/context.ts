import type { LockedVolume } from '../storage/io/volume-lock.ts';
import type { ControlRequests } from './control-requests.ts';
import type { MemberState } from './member-state.ts';
import type { MembershipTracker } from './membership-tracker.ts';
import type { SupervisorScope } from './scope.ts';
import type { StateFileWriter } from './state-file-writer.ts';

/**
 * The shared objects that manage the local member. They are created after the member has locked its volume and passed
 * the first startup checks.
 */
export interface MemberContext extends SupervisorScope {
  readonly lockedVolume: LockedVolume;
  /** The password of the ZooKeeper super user, which authorizes reconfig requests. It is empty with static membership. */
  readonly superPassword: string;
  readonly state: MemberState;
  readonly stateFile: StateFileWriter;
  readonly membership: MembershipTracker;
  readonly requests: ControlRequests;
}
