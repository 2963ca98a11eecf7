/** What the server's metrics give out. */
package zkentrypoint.metrics;
