package io.balsa.mapreduce.data.input;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;

/**
 * Finds and reads a job's input on some file system. A name is an absolute path or a URI such as
 * {@code hdfs://host/a/b}, without escapes, with {@code /} between its parts. Any thread may call it.
 */
public interface InputFiles {
    /** The file system of this computer. */
    InputFiles LOCAL = new LocalFiles();

    /** Returns what has this name, following links; empty if nothing has. Glob characters stand for themselves. */
    Optional<Status> status(String name) throws IOException;

    /** Returns the entries of a folder, in any order. Each is named by the folder's name, a slash and its own. */
    List<Status> list(String folder) throws IOException;

    /** Opens a file for reading from {@code position} on. The caller reads large blocks, so no buffer is needed. */
    InputStream open(String file, long position) throws IOException;

    /** Returns the one name that all links and spellings of {@code name} share, also if nothing has it yet. */
    String realName(String name) throws IOException;

    /** What a name stands for. */
    enum Kind {
        FILE,
        FOLDER,
        /** A pipe or a device of this computer, which can be read only once. */
        STREAM,
        /** An entry of a folder that has no status, such as a link to nothing. */
        UNREADABLE,
        /** An entry of a folder whose name is no text in the encoding of this process. */
        MISNAMED
    }

    /**
     * Describes a file or folder. Every host must see the same length and time of modification.
     *
     * @param name     without {@code .} and {@code ..} as parts; mappers see it
     * @param link     whether the last part of the name is a link
     * @param modified when its bytes last changed, in any unit
     * @param inode    a number that stays while the file grows, and differs for a file that replaces it; or 0
     * @param changed  when its inode last changed, in any unit; or 0
     */
    record Status(String name, Kind kind, boolean link, long length, long modified, long inode, long changed) {
        /** For a file system without links and inodes. */
        public Status(String name, Kind kind, long length, long modified) {
            this(name, kind, false, length, modified, 0, 0);
        }
    }
}
