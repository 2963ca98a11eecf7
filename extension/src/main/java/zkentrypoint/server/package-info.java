/** The subclasses of ZooKeeper's peer, leader and election, which connect the other packages to it. */
package zkentrypoint.server;
