package io.balsa.aeron;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

import io.balsa.aeron.internal.Hmac;
import io.balsa.aeron.internal.KeyFile;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Holds the secret that the processes of one cluster share. Immutable; no message and no {@link #toString()} shows it.
 *
 * <p>Its text has one or two entries, separated by a line break or a comma; {@code #} begins a comment. An entry is 32
 * random bytes in Base64, or the word {@code none} for unencrypted messages. A process sends with the first entry
 * and accepts both. So a cluster that runs goes from {@code OLD}, which may be {@code none}, to {@code NEW} in three
 * rounds of restarts: {@code OLD,NEW}, then {@code NEW,OLD}, then {@code NEW}.
 */
@NullMarked
public final class ClusterKey {
    /** The environment variable that holds the text of a key. */
    public static final String VARIABLE = KeyFile.CLUSTER_KEY_VARIABLE;
    /** The environment variable that names a key file. */
    public static final String FILE_VARIABLE = "BALSA_CLUSTER_KEY_FILE";

    static final int KEY_BYTES = 32;
    static final Pattern KEY = Pattern.compile("[A-Za-z0-9+/]{43}=");
    /** Includes the byte order mark, which a variable or a program may have taken from a file. */
    static final Pattern SEPARATOR = Pattern.compile("#.*|[\\s\\h,\\uFEFF]");

    private static final String NONE = "none";
    private static final int FINGERPRINT_BYTES = 4;

    private final List<String> entries;

    private ClusterKey(List<String> entries) {
        this.entries = List.copyOf(entries);
    }

    /** Returns a new random key. */
    public static ClusterKey generate() {
        final byte[] key = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(key);
        return new ClusterKey(List.of(Base64.getEncoder().encodeToString(key)));
    }

    /**
     * Reads the text of a key.
     *
     * @throws IllegalArgumentException when the text has another form
     */
    public static ClusterKey parse(String text) {
        return parse(text, "cluster key");
    }

    /**
     * Parses one or two entries, of which at least one must be a key, and merges equal ones. An error message names
     * {@code source}, and never quotes the text.
     */
    private static ClusterKey parse(String text, String source) {
        final List<String> entries = SEPARATOR.splitAsStream(text).filter(entry -> !entry.isEmpty()).toList();
        for (int i = 0; i < entries.size(); i++) {
            if (!entries.get(i).equals(NONE) && !KEY.matcher(entries.get(i)).matches()) {
                throw new IllegalArgumentException(source + ": entry " + (i + 1) + " is not " + KEY_BYTES
                    + " bytes in Base64; make a key with 'keygen' or 'openssl rand -base64 32'");
            }
        }
        if (entries.stream().allMatch(NONE::equals)) {
            throw new IllegalArgumentException(source + " holds no key; put one there, or leave the setting out");
        }
        if (entries.size() > 2) {
            throw new IllegalArgumentException(source + " has " + entries.size()
                + " entries; keep the one to send with, and at most one more to accept");
        }
        return new ClusterKey(entries.stream().distinct().toList());
    }

    /**
     * Reads a key file. Only its owner may have access; a file of root may be readable by its group too.
     *
     * @throws IllegalArgumentException when the file is unreadable, is open to other users, or holds something else
     */
    public static ClusterKey read(Path file) {
        return parse(KeyFile.CLUSTER.read(file), KeyFile.CLUSTER.name(file));
    }

    /**
     * Reads the key that {@value #VARIABLE} holds or {@value #FILE_VARIABLE} names; empty where both are unset. An
     * empty variable is refused, so that a secret which failed to arrive leaves no cluster open.
     *
     * @param environment such as {@link System#getenv()}
     * @throws IllegalArgumentException when both are set, or the key cannot be read
     */
    public static Optional<ClusterKey> fromEnvironment(Map<String, String> environment) {
        final String text = environment.get(VARIABLE);
        final String file = environment.get(FILE_VARIABLE);
        if (file == null) {
            return text == null ? Optional.empty() : Optional.of(parse(text, VARIABLE));
        }
        if (text != null) {
            throw new IllegalArgumentException(VARIABLE + " and " + FILE_VARIABLE + " are both set; unset one");
        }
        if (file.isBlank()) {
            throw new IllegalArgumentException(FILE_VARIABLE + " is empty; name a key file there, or unset it");
        }
        return Optional.of(read(Path.of(file)));
    }

    /**
     * Writes this key to a new file that only its owner can read.
     *
     * @throws IllegalArgumentException when the file exists or cannot be made
     */
    public void write(Path file) {
        KeyFile.CLUSTER.create(file, String.join("\n", entries) + "\n");
    }

    /** Puts this key, in the place of any other, into the environment of a process that is about to be started. */
    public void exportTo(Map<String, String> environment) {
        environment.remove(FILE_VARIABLE);
        environment.put(VARIABLE, String.join(",", entries));
    }

    /**
     * Returns whether this process seals (encrypts and authenticates) what it sends, which it does unless the first
     * entry is {@code none}.
     */
    public boolean sendsSealed() {
        return !entries.getFirst().equals(NONE);
    }

    /** Returns whether this process accepts unencrypted messages, which it does if an entry is {@code none}. */
    public boolean acceptsUnsealed() {
        return entries.contains(NONE);
    }

    /**
     * Derives the 32 bytes with which this process proves itself, from the first entry that is a key. The secret of one
     * purpose reveals nothing of the key or of another purpose.
     *
     * @param purpose a fixed name of one use, such as {@code "kv forwarding"}
     */
    public byte[] secret(String purpose) {
        return acceptedSecrets(purpose).getFirst();
    }

    /** Derives the one or two secrets with which other processes may prove themselves; {@link #secret} is the first. */
    public List<byte[]> acceptedSecrets(String purpose) {
        return entries.stream().filter(entry -> !entry.equals(NONE))
            .map(entry -> derive(entry, "balsa secret: " + purpose)).toList();
    }

    /** Returns a public name of each entry, such as {@code 5f0c9a1e,none}, by which an operator compares processes. */
    public String fingerprints() {
        final List<String> names = new ArrayList<>();
        for (final String entry : entries) {
            names.add(entry.equals(NONE) ? NONE
                : HexFormat.of().formatHex(derive(entry, "balsa fingerprint"), 0, FINGERPRINT_BYTES));
        }
        return String.join(",", names);
    }

    /** Derives 32 bytes for {@code context} from {@code entry}, a key in Base64. */
    private static byte[] derive(String entry, String context) {
        return new Hmac(Base64.getDecoder().decode(entry)).derive(context.getBytes(UTF_8));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ClusterKey that
            && MessageDigest.isEqual(entries.toString().getBytes(UTF_8), that.entries.toString().getBytes(UTF_8));
    }

    @Override
    public int hashCode() {
        return fingerprints().hashCode();
    }

    @Override
    public String toString() {
        return "ClusterKey[" + fingerprints() + "]";
    }
}
