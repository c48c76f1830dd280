package io.balsa.kv.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.balsa.node.shared.ExitStatus;
import org.junit.jupiter.api.Test;

/** The table of exit statuses in docs/command-line.md, the help and the code say the same. */
final class ExitStatusTableTest {
    private static final Pattern ROW = Pattern.compile("(?m)^\\| (\\d+) \\| (.*) \\|$");

    @Test
    void docsHelpAndCodeAgree() throws Exception {
        final String page = Files.readString(Path.of("../docs/command-line.md"));
        final String section = page.substring(page.indexOf("## Exit status"));
        final Map<String, String> documented = new TreeMap<>();
        final Matcher rows = ROW.matcher(section);
        while (rows.find()) {
            documented.put(rows.group(1), rows.group(2));
        }
        assertEquals(new TreeMap<>(Main.commandLine().getCommandSpec().usageMessage().exitCodeList()), documented);
        for (final Field status : ExitStatus.class.getFields()) {
            assertTrue(documented.containsKey(status.get(null).toString()), () -> status + " is not documented");
        }
    }
}
