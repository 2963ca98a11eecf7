/** Samples the clients for {@code zk-entrypoint top}. */
package zkentrypoint.top;
