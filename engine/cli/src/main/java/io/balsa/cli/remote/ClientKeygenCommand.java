package io.balsa.cli.remote;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.SYNC;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

import io.balsa.aeron.ClientKey;
import io.balsa.aeron.ClientKeys;
import io.balsa.cli.UsageException;
import io.balsa.mmap.shared.OwnerOnly;
import io.balsa.raft.shared.Causes;
import io.balsa.raft.shared.SmallFiles;
import io.balsa.raft.shared.SystemPaths;
import io.balsa.raft.spi.RaftException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Makes a client's key, and enters it in the list that the ports read. */
@Command(name = "keygen",
    description = "Writes a new client key to FILE, and adds it to the list of the ports. Only you can read the files.")
final class ClientKeygenCommand implements Runnable {
    @Parameters(index = "0", paramLabel = "NAME", description = "of the service or person that gets the key")
    private String name;

    @Parameters(index = "1", paramLabel = "FILE", description = "a new file, for the client")
    private Path file;

    @Option(names = "--keys", required = true, paramLabel = "FILE",
        description = "the list, which is made if it is missing; give every member a copy")
    private Path list;

    @Option(names = "--rights", required = true, paramLabel = "RIGHTS",
        description = "some of query, submit, admin, backup and feed, with commas")
    private String rights;

    @Option(names = "--prefix", defaultValue = "", paramLabel = "TEXT",
        description = "the rights hold for the groups whose names begin so (default: for all)")
    private String prefix;

    @Override
    public void run() {
        if (name.isEmpty() || Stream.of(name, rights, prefix).anyMatch(word -> !word.matches("[^\\h\\v#]*"))) {
            throw new UsageException("NAME, --rights and --prefix: one word each, without '#'");
        }
        if (SystemPaths.absolute(file).equals(SystemPaths.absolute(list))) {
            throw new UsageException("FILE and --keys: two files, since the list holds the secrets of all clients");
        }
        final ClientKey key = ClientKey.generate();
        try {
            final String before = listed();
            final String line = (before.isEmpty() || before.endsWith("\n") ? "" : "\n")
                + String.join(" ", name, key.text(), rights, prefix).strip() + "\n";
            ClientKeys.parse(before + line);
            key.write(file);
            append(line);
        } catch (IllegalArgumentException e) {
            throw new UsageException(e.getMessage());
        } catch (IOException e) {
            throw new RaftException(list + " cannot be extended: " + Causes.of(e) + "; check its path and rights", e);
        }
        System.out.println("wrote " + file + ", and added " + name + " to " + list);
    }

    private String listed() {
        if (!Files.exists(list)) {
            return "";
        }
        ClientKeys.read(list); // refuses a list that is wrong, or open to other users
        return SmallFiles.read(list);
    }

    private void append(String line) throws IOException {
        try {
            Files.write(Files.exists(list) ? list : OwnerOnly.createFile(list), line.getBytes(UTF_8), APPEND, SYNC);
        } catch (IOException e) {
            Files.delete(file); // no port would know it
            throw e;
        }
    }
}
