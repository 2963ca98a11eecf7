package zkentrypoint;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PackagesTest {
    private static final Path SOURCES = Path.of("src/main/java");
    private static final List<String> FROM_TOP_TO_BOTTOM = List.of(
            "zkentrypoint",
            "zkentrypoint.server",
            "zkentrypoint.top",
            "zkentrypoint.metrics",
            "org.apache.zookeeper.server",
            "zkentrypoint.setup",
            "zkentrypoint.tls",
            "zkentrypoint.failover",
            "zkentrypoint.database",
            "zkentrypoint.flow",
            "zkentrypoint.heap",
            "zkentrypoint.support",
            "javax.annotation.concurrent");
    private static final Pattern IMPORT = Pattern.compile("import (?:static )?([a-z.]+)\\.([A-Z]\\w*)");

    @Test
    void eachPackageImportsOnlyThoseBelowIt() throws IOException {
        for (Path file : listSources()) {
            int level = FROM_TOP_TO_BOTTOM.indexOf(
                    SOURCES.relativize(file.getParent()).toString().replace('/', '.'));
            assertTrue(level >= 0, file + " is in an unknown package");
            for (Matcher match = IMPORT.matcher(Files.readString(file)); match.find(); ) {
                boolean isOurs =
                        Files.exists(SOURCES.resolve(match.group(1).replace('.', '/'), match.group(2) + ".java"));
                assertTrue(
                        !isOurs || FROM_TOP_TO_BOTTOM.indexOf(match.group(1)) >= level, file + " has " + match.group());
            }
        }
    }

    private static List<Path> listSources() throws IOException {
        try (Stream<Path> files = Files.walk(SOURCES)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }
}
