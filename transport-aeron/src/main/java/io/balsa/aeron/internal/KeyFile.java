package io.balsa.aeron.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

import io.balsa.raft.shared.SmallFiles;

/** Reads and writes the three kinds of key file, which must be private to their owner. */
public enum KeyFile {
    CLUSTER("cluster key", 4096, "that 'keygen' has made", "a file or into " + KeyFile.CLUSTER_KEY_VARIABLE),
    CLIENT("client key", 4096, "that holds one key", "a file"),
    CLIENTS("client keys", 64 << 10, "that lists the keys", "a file");

    /** The environment variable that can hold the cluster key in place of a file. */
    public static final String CLUSTER_KEY_VARIABLE = "BALSA_CLUSTER_KEY";

    /**
     * Detects a Base64 key that was given in place of a file name. It asks for only 36 of a key's 43 characters,
     * because {@link Path} merges repeated slashes and can so shorten the key.
     */
    private static final Pattern KEY_IN_PATH = Pattern.compile("[A-Za-z0-9+/]{36}=(?![A-Za-z0-9/])");

    private final String content;
    private final int maxBytes;
    /** Completes the advice "name a file ..." in error messages. */
    private final String rightFile;
    /** Completes the advice "put the key into ..." in error messages. */
    private final String rightPlace;

    KeyFile(String content, int maxBytes, String rightFile, String rightPlace) {
        this.content = content;
        this.maxBytes = maxBytes;
        this.rightFile = rightFile;
        this.rightPlace = rightPlace;
    }

    /**
     * Returns the text of {@code file}.
     *
     * @throws IllegalArgumentException when the file is unreadable, too long, open to other users, or not UTF-8
     *                                  outside its comments
     */
    public String read(Path file) {
        if (KEY_IN_PATH.matcher(file.toString()).find() && !Files.exists(file)) { // every other message would show it
            throw new IllegalArgumentException("a " + (this == CLUSTER ? "cluster" : "client")
                + " key stands where the name of its file belongs; put the key into " + rightPlace);
        }
        try {
            requirePrivate(file);
        } catch (IOException e) {
            throw new IllegalArgumentException(name(file) + " cannot be read: " + explain(e), e);
        }
        final String text = SmallFiles.read(file, name(file), maxBytes);
        final List<String> lines = text.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            SmallFiles.requireDecoded(lines.get(i).split("#", 2)[0], name(file) + ", line " + (i + 1));
        }
        return text;
    }

    /** Writes {@code text} to a new file and forces it to disk. The file has mode 600 from its creation on. */
    public void create(Path file, String text) {
        try (FileChannel out = FileChannel.open(file, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
            final ByteBuffer bytes = UTF_8.encode(text);
            while (bytes.hasRemaining()) {
                out.write(bytes);
            }
            out.force(true);
        } catch (IOException e) {
            throw new IllegalArgumentException(name(file) + " cannot be made: " + explain(e), e);
        }
    }

    /** Returns how messages refer to {@code file}, such as "cluster key file /etc/balsa/key". */
    public String name(Path file) {
        return content + " file " + file;
    }

    /**
     * Returns whether {@code mode}, such as {@code rw-------}, gives only the owner access. A file of root may also be
     * readable by its group, because secrets are mounted that way for unprivileged services.
     */
    public static boolean isPrivate(String mode, String owner) {
        return mode.endsWith("------") || (mode.endsWith("r-----") && owner.equals("root"));
    }

    /** Throws an {@code IllegalArgumentException} if {@code file} is a directory, or fails {@link #isPrivate}. */
    private void requirePrivate(Path file) throws IOException {
        final PosixFileAttributes attributes = Files.readAttributes(file, PosixFileAttributes.class);
        if (attributes.isDirectory()) {
            throw new IllegalArgumentException(name(file) + " is a directory; name a file " + rightFile);
        }
        final String mode = PosixFilePermissions.toString(attributes.permissions());
        if (!isPrivate(mode, attributes.owner().getName())) {
            throw new IllegalArgumentException(
                name(file) + " is open to other users (" + mode + "); run: chmod 600 " + file);
        }
    }

    /** Returns the cause of {@code failure} for an error message, with advice for the common causes. */
    private static String explain(IOException failure) {
        return switch (failure) {
            case NoSuchFileException missing -> "no such file or directory; check the path";
            case AccessDeniedException denied -> "permission denied; check its owner and its directory";
            case FileAlreadyExistsException there -> "it exists and may be in use; choose another name";
            default -> String.valueOf(failure.getMessage());
        };
    }
}
