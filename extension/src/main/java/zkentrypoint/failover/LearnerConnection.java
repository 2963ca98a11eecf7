package zkentrypoint.failover;

/** The leader's end of one connection of a learner. Any thread may call it. */
public interface LearnerConnection {
    /** Returns the LearnerHandler, by which ZooKeeper's calls and requests identify the connection. */
    Object handler();

    void ping();

    void disconnect();
}
