package io.balsa.mapreduce.data.input;

import java.io.IOException;
import java.io.InputStream;
import java.util.zip.CRC32C;

import io.balsa.mapreduce.data.input.InputFiles.Status;
import io.balsa.mapreduce.task.FileStamp;

/**
 * Tells a file that has only grown from one that has changed otherwise. Growth moves the time of modification, so a
 * longer file is judged by its inode and by the bytes at both ends of what was submitted.
 */
final class Stamps {
    private static final int TAIL = 1 << 16;

    private Stamps() {
    }

    /** @param head the file's first bytes as they are stored */
    static FileStamp take(InputFiles files, Status file, byte[] head) throws IOException {
        return new FileStamp(file.length(), file.modified(), file.inode(), file.changed(), crc(head),
            tail(files, file.name(), file.length()));
    }

    /** Fails unless the file with this name is the one that was stamped, as it was or longer. */
    static void check(InputFiles files, String file, FileStamp stamp) throws IOException {
        final Status now = files.status(file).orElseThrow(() -> changed("deleted or renamed"));
        // Some network file systems number inodes anew on each host; a file that replaces another has a new ctime.
        if (now.kind() != InputFiles.Kind.FILE || now.inode() != stamp.inode() && now.changed() != stamp.changed()) {
            throw changed("replaced");
        }
        if (now.length() < stamp.length()) {
            throw changed("truncated");
        }
        if (now.length() == stamp.length() ? now.modified() != stamp.modified()
            : tail(files, file, stamp.length()) != stamp.tail()) {
            throw changed("rewritten");
        }
    }

    /** Fails unless these first bytes are those that were stamped. */
    static void checkHead(byte[] head, FileStamp stamp) throws IOException {
        if (crc(head) != stamp.head()) {
            throw changed("rewritten");
        }
    }

    static IOException changed(String how) {
        return new IOException("it was " + how + " after the job was submitted; submit the job again");
    }

    private static int tail(InputFiles files, String file, long length) throws IOException {
        final int count = Math.clamp(length - InputFile.HEAD, 0, TAIL);
        if (count == 0) {
            return 0;
        }
        try (InputStream in = files.open(file, length - count)) {
            return crc(in.readNBytes(count));
        }
    }

    private static int crc(byte[] bytes) {
        final CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
