package io.balsa.harness;

import java.util.List;

/**
 * Holds the status of a process that has ended, and what it wrote.
 *
 * @param output its stdout, together with its stderr unless the {@link Launch} sent that elsewhere
 * @param errors its stderr after {@link Launch#errorsApart}, and otherwise empty
 */
public record Exit(int status, String output, String errors) {
    /** Returns this exit if it has the status, and otherwise fails the test with all that the process wrote. */
    public Exit expect(int expected) {
        if (status != expected) {
            throw new AssertionError("exit status " + status + " instead of " + expected + ":\n" + output + errors);
        }
        return this;
    }

    /** Returns the lines of the output. */
    public List<String> lines() {
        return output.lines().toList();
    }
}
