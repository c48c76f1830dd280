package io.balsa.mapreduce;

/** What one {@link InputRecord} is. Packed files are unpacked in every format and never split. */
public enum InputFormat {
    /** One line without its end ({@code \n}, or {@code \r\n}). Large files are split. */
    LINES,
    /**
     * A run of whole lines, each with its end, some hundred kilobytes or one long line: for mappers that find their own
     * way through bytes. Where one block ends and the next begins is not defined, only that it is between lines; text
     * that is not UTF-8 comes line by line. Large files are split.
     */
    BLOCKS,
    /** A whole file, as in MIT 6.824's lab 1. It must fit into the task's memory. */
    WHOLE_FILES
}
