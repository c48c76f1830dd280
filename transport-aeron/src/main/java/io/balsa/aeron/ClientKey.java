package io.balsa.aeron;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;

import io.balsa.aeron.internal.ClientSecret;
import io.balsa.aeron.internal.KeyFile;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Holds the secret with which a client proves itself at a client port, whose {@link ClientKeys} say what it may do.
 * Immutable; no message and no {@link #toString()} shows it.
 *
 * <p>Its text is 32 random bytes in Base64; {@code #} begins a comment. Holders of one key can pose as a member to each
 * other, so give each service its own.
 */
@NullMarked
public final class ClientKey {
    private final ClientSecret secret;

    private ClientKey(byte[] bytes) {
        secret = new ClientSecret(bytes);
    }

    /** Returns a new random key. */
    public static ClientKey generate() {
        final byte[] bytes = new byte[ClusterKey.KEY_BYTES];
        new SecureRandom().nextBytes(bytes);
        return new ClientKey(bytes);
    }

    /**
     * Reads the text of a key.
     *
     * @throws IllegalArgumentException when the text has another form
     */
    public static ClientKey parse(String text) {
        return parse(text, "client key");
    }

    /** Parses one key from {@code text}. An error message names {@code source}, and never quotes the text. */
    static ClientKey parse(String text, String source) {
        final List<String> words = ClusterKey.SEPARATOR.splitAsStream(text).filter(word -> !word.isEmpty()).toList();
        if (words.size() != 1 || !ClusterKey.KEY.matcher(words.getFirst()).matches()) {
            throw new IllegalArgumentException(source + " is not one key of " + ClusterKey.KEY_BYTES
                + " bytes in Base64; make one with 'openssl rand -base64 32'");
        }
        return new ClientKey(Base64.getDecoder().decode(words.getFirst()));
    }

    /**
     * Reads a key file. Only its owner may have access; a file of root may be readable by its group too.
     *
     * @throws IllegalArgumentException when the file is unreadable, is open to other users, or holds something else
     */
    public static ClientKey read(Path file) {
        return parse(KeyFile.CLIENT.read(file), KeyFile.CLIENT.name(file));
    }

    /**
     * Writes this key to a new file that only its owner can read.
     *
     * @throws IllegalArgumentException when the file exists or cannot be made
     */
    public void write(Path file) {
        KeyFile.CLIENT.create(file, text() + "\n");
    }

    /** Returns the secret as text, for {@link #parse} or a line of {@link ClientKeys}. */
    public String text() {
        return secret.text();
    }

    ClientSecret secret() {
        return secret;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ClientKey that && secret.equals(that.secret);
    }

    @Override
    public int hashCode() {
        return secret.hashCode();
    }

    @Override
    public String toString() {
        return "ClientKey[" + secret.fingerprint() + "]";
    }
}
