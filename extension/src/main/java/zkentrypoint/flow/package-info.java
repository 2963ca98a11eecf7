/** Flow control, which decides when a client's request is passed to ZooKeeper. */
package zkentrypoint.flow;
