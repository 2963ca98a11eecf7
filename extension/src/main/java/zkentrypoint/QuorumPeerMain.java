package zkentrypoint;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URISyntaxException;
import java.util.Arrays;
import java.util.Collections;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;

/**
 * Starts ZooKeeper with the extension, or without it if the extension cannot be loaded.
 *
 * <p>The first argument names ZooKeeper's own main class, and the others are passed on. With that argument and the name
 * of this class, {@code pgrep -f}, {@code jps} and {@code jcmd QuorumPeerMain} find the server as usual. This class
 * refers to no other class of the extension or of ZooKeeper directly, so it always links.
 */
public final class QuorumPeerMain {
    private QuorumPeerMain() {}

    public static void main(String[] args) throws Throwable {
        String mainClass =
                Boolean.getBoolean("zkentrypoint.standalone") ? args[0] : "zkentrypoint.server.ExtendedServer";
        try {
            // A server without TLS must not depend on Netty's jars.
            boolean servesTls = Boolean.getBoolean("zkentrypoint.servesTls");
            linkClasses(servesTls);
            checkServerFields();
            selectConnectionFactory(servesTls);
        } catch (Exception | LinkageError error) {
            Throwable cause = error instanceof InvocationTargetException ? error.getCause() : error;
            // The supervisor looks for this line (src/config/extension.ts).
            System.err.println("the zk-entrypoint extension was not loaded: " + cause);
            mainClass = args[0];
        }
        Object serverArgs = Arrays.copyOfRange(args, 1, args.length);
        try {
            Class.forName(mainClass).getMethod("main", String[].class).invoke(null, serverArgs);
        } catch (InvocationTargetException error) {
            throw error.getCause();
        }
    }

    /**
     * Listing the methods of a class makes the JVM link it now, before the server starts. It must not be initialized yet,
     * because its superclass may read system properties that QuorumPeerConfig sets only when it parses zoo.cfg.
     */
    private static void linkClasses(boolean withTls) throws IOException, URISyntaxException, ClassNotFoundException {
        File file = new File(QuorumPeerMain.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        try (JarFile jar = new JarFile(file)) {
            for (JarEntry entry : Collections.list(jar.entries())) {
                if (!entry.getName().endsWith(".class")) continue;
                String className = entry.getName().replace(".class", "").replace('/', '.');
                boolean isForTls = className.startsWith("zkentrypoint.tls.") || className.contains("Netty");
                if (withTls || !isForTls) load(className).getDeclaredMethods();
            }
        }
    }

    private static void checkServerFields() throws ReflectiveOperationException {
        load("zkentrypoint.support.ZooKeeperInternals")
                .getDeclaredMethod("checkServerFields")
                .invoke(null);
    }

    private static void selectConnectionFactory(boolean withTls) throws ReflectiveOperationException {
        if (withTls)
            load("zkentrypoint.tls.NettyInternals")
                    .getDeclaredMethod("checkMembers")
                    .invoke(null);
        load("zkentrypoint.setup.FactorySelection")
                .getDeclaredMethod("install", boolean.class)
                .invoke(null, withTls);
    }

    private static Class<?> load(String name) throws ClassNotFoundException {
        return Class.forName(name, false, QuorumPeerMain.class.getClassLoader());
    }
}
