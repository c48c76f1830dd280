package io.balsa.mmap.shared.tools;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

import org.agrona.DirectBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * Says which entries a dump of the log shows, and in which words. With neither index nor text it shows all records.
 *
 * @param index of the one entry to show, with its whole command
 * @param text that an entry's whole command or its time must contain, in upper or lower case
 * @param words describes a command without a session, or gives empty for one of another program
 */
@NullMarked
public record DumpQuery(OptionalLong index, Optional<String> text, Function<DirectBuffer, Optional<String>> words) {
    /** Returns whether the dump shows all records. */
    public boolean isWhole() {
        return index.isEmpty() && text.isEmpty();
    }
}
