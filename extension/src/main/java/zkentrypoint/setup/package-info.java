/** Selects the connection factories, and prepares the servers that ZooKeeper creates itself. */
package zkentrypoint.setup;
