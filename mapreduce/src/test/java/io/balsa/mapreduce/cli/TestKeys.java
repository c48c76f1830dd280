package io.balsa.mapreduce.cli;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

import io.balsa.mapreduce.wire.AccountKey;
import io.balsa.raft.shared.Trees;
import org.junit.jupiter.api.extension.Extension;

/**
 * Keeps the account's key of all commands that this JVM runs or starts, out of the real home. A test that opens a port
 * or a link without a key is extended with this class.
 */
public final class TestKeys implements Extension {
    private static final Path FOLDER = make();

    /** Returns the folder, which commands in this process use too from then on. */
    static Path folder() {
        return FOLDER;
    }

    private static Path make() {
        try {
            final Path folder = Files.createTempDirectory("mr-keys-");
            Runtime.getRuntime().addShutdownHook(new Thread(() -> Trees.deleteQuietly(folder)));
            System.setProperty(AccountKey.VARIABLE, folder.toString());
            return folder;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
