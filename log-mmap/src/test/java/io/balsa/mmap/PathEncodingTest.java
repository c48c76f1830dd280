package io.balsa.mmap;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;

import io.balsa.harness.Jvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
class PathEncodingTest {
    @Test
    void aLogOpensWhereTheDefaultCharsetDiffersFromTheLocale(@TempDir Path temp) throws Exception {
        Jvm.withFlags(Member.class, "-Dfile.encoding=ISO-8859-1").with(temp).variable("LC_ALL", "C.UTF-8").run()
            .expect(0);
    }

    /** The child process, which opens a log below its argument. */
    static final class Member {
        private Member() {
        }

        public static void main(String[] args) {
            Directories.use(Directories.formatted(Path.of(args[0], "données")),
                storage -> assertEquals(Directories.IDENTITY, storage.identity()));
        }
    }
}
