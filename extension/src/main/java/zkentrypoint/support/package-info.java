/** Threads, logging, the channel to the supervisor, and access to ZooKeeper's private fields. */
package zkentrypoint.support;
