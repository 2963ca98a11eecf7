package zkentrypoint.support;

import java.util.concurrent.ThreadFactory;

/** Starts the extension's threads, none of which may keep the JVM alive. */
public final class Daemons {
    private Daemons() {}

    public static void start(String name, Runnable task) {
        createFactory(name).newThread(task).start();
    }

    public static ThreadFactory createFactory(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }
}
