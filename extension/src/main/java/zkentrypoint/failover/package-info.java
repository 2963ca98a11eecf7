/** The leader's lease, leaving a dead leader, and giving up the leadership. */
package zkentrypoint.failover;
