package io.balsa.mapreduce.task;

import java.util.Optional;

/**
 * A piece of one input file: the lines that begin at {@code from} or behind it and before {@code to}, or the whole
 * file.
 *
 * @param file  an absolute path, or a URI
 * @param from  the first byte
 * @param to    behind the last byte; of a file that is read whole the length it had when the job was submitted
 * @param stamp what the file must still be; empty in jobs without a plan
 */
public record Split(String file, long from, long to, Optional<FileStamp> stamp) {
    /** Makes a split without a stamp. */
    public Split(String file, long from, long to) {
        this(file, from, to, Optional.empty());
    }

    public long length() {
        return to - from;
    }
}
