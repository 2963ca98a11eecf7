package org.apache.zookeeper.server;

/** Makes the constructor of ZooKeeper's Netty factory available to a user's factory. */
public class OpenNettyFactory extends NettyServerCnxnFactory {}
