package io.balsa.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;

import io.balsa.harness.Jvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Asks the JDK of a new process for the times that it has taken from its properties. */
@Tag("system")
final class NameCacheTest {
    @TempDir
    private Path dir;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        -Dunrelated=FILE                     | unrelated=1                          | 5 1
        -Djava.security.properties=FILE      | networkaddress.cache.ttl=60          | 60 1
        -Djava.security.properties=FILE      | networkaddress.cache.negative.ttl=3  | 5 3
        -Djava.security.properties=FILE      | networkaddress.cache.negative.ttl=10 | 5 10
        -Djava.security.properties=file:FILE | networkaddress.cache.negative.ttl=10 | 5 10
        -Dsun.net.inetaddr.negative.ttl=7    | unrelated=1                          | 5 7
        -Dsun.net.inetaddr.ttl=20            | unrelated=1                          | 20 1
        """)
    void aProgramShortensWhatTheUserHasNotSet(String option, String line, String seconds) throws Exception {
        final Path file = Files.writeString(dir.resolve("security"), line);
        assertEquals(seconds, Jvm.withoutFlags(Program.class, "--add-exports=java.base/sun.net=ALL-UNNAMED",
            option.replace("FILE", file.toString())).errorsApart().run().expect(0).output().strip());
    }

    /** Prints the seconds for a found name and for an unknown one. */
    static final class Program {
        private Program() {
        }

        public static void main(String[] arguments) throws ReflectiveOperationException {
            ProcessDefaults.apply("test");
            final Class<?> policy = Class.forName("sun.net.InetAddressCachePolicy");
            System.out.println(
                policy.getMethod("get").invoke(null) + " " + policy.getMethod("getNegative").invoke(null));
        }
    }
}
