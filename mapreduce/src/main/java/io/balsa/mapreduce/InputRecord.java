package io.balsa.mapreduce;

import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** A record of the input, lying in a buffer of its reader: see {@link InputFormat} for what it is. */
public final class InputRecord {
    private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}");

    private final String folder;
    private String file = "";
    private String namedFile = "";
    private String name = "";
    private long position;
    private byte[] array = {};
    private int offset;
    private int length;

    /** Makes an empty record, for a test of a mapper to {@link #wrap} its input in. */
    public InputRecord() {
        this("");
    }

    /**
     * Makes an empty record whose {@link #name} is relative to a folder.
     *
     * @param folder above all files of the job, if some of them have the same name; else empty
     */
    public InputRecord(String folder) {
        this.folder = folder;
    }

    /**
     * Points this to {@code length} bytes of {@code array} that lie at {@code position} of the unpacked {@code file}.
     */
    public InputRecord wrap(String file, long position, byte[] array, int offset, int length) {
        this.file = file;
        this.position = position;
        this.array = array;
        this.offset = offset;
        this.length = length;
        return this;
    }

    /** Returns the file's path as the job's split names it. */
    public String file() {
        return file;
    }

    /**
     * Returns the file's name without folders; where files of one job have the same name, with those folders that tell
     * them apart. Control characters, such as a line end, are replaced by a question mark.
     */
    public String name() {
        if (!file.equals(namedFile)) {
            final boolean below = !folder.isEmpty() && file.startsWith(folder);
            final int start = below ? folder.length() : file.lastIndexOf('/') + 1;
            name = CONTROL.matcher(file.substring(start)).replaceAll("?");
            namedFile = file;
        }
        return name;
    }

    /** Returns where the record begins in the file, unpacked if need be. */
    public long position() {
        return position;
    }

    /** Returns the buffer, in which the record has {@link #length} bytes from {@link #offset} on. */
    public byte[] array() {
        return array;
    }

    /** Returns where the record begins in {@link #array}. */
    public int offset() {
        return offset;
    }

    /** Returns the record's length in bytes. */
    public int length() {
        return length;
    }

    /** Decodes the record as UTF-8, anew with each call. {@link Job#encoding} says which jobs' input is checked. */
    public String text() {
        return new String(array, offset, length, StandardCharsets.UTF_8);
    }
}
