package io.balsa.mapreduce.bench;

import java.nio.file.Path;
import java.util.Locale;

/** Names the inputs that rows count. All are equally long. */
enum Text {
    /** Eight files of words that are as frequent as Zipf has it. */
    ZIPF,
    /** Eight files of eight million words that are equally frequent. */
    EVEN,
    /** Zipf's words in files of 1,000 bytes. */
    SMALL;

    Path in(Path directory) {
        return directory.resolve(name().toLowerCase(Locale.ROOT));
    }
}
