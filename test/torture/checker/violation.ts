import type { Anomaly } from '../clients/check-clients.ts';

/** A failure that the torture test detected, such as a lost write. */
export interface Violation {
  /** The kind of failure. */
  readonly guarantee:
    | Anomaly['guarantee']
    | 'lost write'
    | 'unexpected znode'
    | 'partial transaction'
    | 'wrong counter'
    | 'bad backup'
    | 'different trees'
    | 'wrong status'
    | 'difference reported'
    | 'wrong state'
    | 'wrong id'
    | 'resource leak'
    | 'missing termination message'
    | 'unexpected restart'
    | 'restart in place'
    | 'refused'
    | 'not refused'
    | 'not ready'
    | 'no progress'
    | 'no response'
    | 'time limit exceeded'
    | 'two leaders'
    | 'not converged';
  /** A description of what was observed. */
  readonly text: string;
}
