package io.balsa.mapreduce.wire;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

import io.balsa.aeron.ClusterKey;
import io.balsa.aeron.SealStatus;
import io.balsa.raft.shared.Causes;
import io.balsa.raft.shared.Trees;
import io.balsa.raft.spi.RaftException;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps the key with which an account's services on loopback shut out other accounts. A service that demands it is
 * <em>locked</em>.
 *
 * <p>Processes of 2.0.0 use the key only where an empty file beside it, a <em>mark</em>, says so. A locked coordinator
 * sets those marks, for a rolling upgrade and a rollback.
 *
 * <pre>
 *  key             the key
 *  port-N-on-HOST  workers and clients must use it at this port of loopback; hosts may share a home
 *  store-ID        the coordinator whose directory has this id must use it, at any level
 *  cluster-ID      so must a coordinator that comes to this cluster with an empty directory
 * </pre>
 */
@NullMarked
public final class AccountKey {
    /** The environment variable, or system property, that names the folder, in place of the one in the home. */
    public static final String VARIABLE = "MR_KEY_DIR";

    private static final String FOLDER = ".balsa-mr";
    private static final String KEY = "key";
    private static final Set<PosixFilePermission> PRIVATE = PosixFilePermissions.fromString("rwx------");
    private static final String PURPOSE = "account key";
    private static final String HOST = hostName();

    private final Path folder;

    /** Names the folder, and touches nothing. */
    public AccountKey(Path folder) {
        this.folder = folder;
    }

    /** Returns the key in the folder of {@value #VARIABLE}, or else in the home. */
    public static AccountKey ofThisProcess() {
        final String property = System.getProperty(VARIABLE);
        return of(property == null ? System.getenv() : Map.of(VARIABLE, property), System.getProperty("user.home"));
    }

    static AccountKey of(Map<String, String> environment, String userHome) {
        final String given = environment.getOrDefault(VARIABLE, "");
        final String home = environment.getOrDefault("HOME", "");
        return new AccountKey(given.isEmpty() ? Path.of(home.isEmpty() ? userHome : home, FOLDER)
            : Path.of(given).toAbsolutePath());
    }

    /** Asks the kernel, since the JDK waits for a name server. Other systems change the name with the network. */
    private static String hostName() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip().replaceAll("[^\\w.-]", "_");
        } catch (IOException notLinux) {
            return "host";
        }
    }

    public Path file() {
        return folder.resolve(KEY);
    }

    /** @throws IllegalArgumentException when the file is missing, is open to other users, or holds no key */
    private ClusterKey read() {
        return ClusterKey.read(file());
    }

    /**
     * Returns the key for a worker or client. It may start before its service, and may be given the folder of the
     * service's account.
     *
     * @throws IllegalArgumentException when the file is open to other users, or holds no key
     * @throws RaftException            when the key is missing, and the folder is unfit
     */
    ClusterKey forClient() {
        return Files.exists(file()) ? read() : readOrMake();
    }

    /** Says what this key may have to do with the silence of a service on loopback. */
    String advice() {
        return "If the service runs, it may lack the key " + file() + ": give --insecure for a service without a "
            + "key, or a copy of another account's ~/" + FOLDER + "/" + KEY + " as --cluster-key-file";
    }

    /** Returns whether the key exists, and a process with {@code ring} accepts it. */
    public boolean isIn(ClusterKey ring) {
        try {
            final byte[] secret = read().secret(PURPOSE);
            return ring.acceptedSecrets(PURPOSE).stream().anyMatch(each -> Arrays.equals(each, secret));
        } catch (IllegalArgumentException unreadable) {
            return false;
        }
    }

    /**
     * Reads the key, and first makes it if it is missing. Processes that do so together get the same one.
     *
     * @throws RaftException when the folder is unfit: one line that says what to do
     */
    public ClusterKey readOrMake() {
        try {
            requirePrivateFolder();
            if (!Files.exists(file())) {
                make();
            }
            return read();
        } catch (IOException | IllegalArgumentException e) {
            throw unfit(e);
        }
    }

    private void requirePrivateFolder() throws IOException {
        if (!folder.isAbsolute()) {
            throw new IllegalArgumentException("this account has no home");
        }
        if (!Files.isDirectory(folder)) {
            Files.createDirectories(folder, PosixFilePermissions.asFileAttribute(PRIVATE));
        }
        if (!Trees.isOwn(folder) || !Trees.isOwn(folder.toRealPath())) {
            throw new IllegalArgumentException("the folder belongs to another account");
        }
        if (!PRIVATE.containsAll(Files.getPosixFilePermissions(folder))) {
            throw new IllegalArgumentException("the folder is open to other accounts, and must have mode 700");
        }
    }

    /** Links a complete file into place. A rename would replace the key of a process that came first. */
    private void make() throws IOException {
        final Path draft = folder.resolve(KEY + "-" + UUID.randomUUID());
        try {
            ClusterKey.generate().write(draft);
            Files.createLink(file(), draft);
        } catch (FileAlreadyExistsException first) {
            // that key serves as well
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    /** Returns the ring of a port that admits everyone, and answers this key too; empty if the folder is unfit. */
    public Optional<ClusterKey> optional() {
        final Map<String, String> exported = new HashMap<>();
        try {
            forClient().exportTo(exported);
            return Optional.of(ClusterKey.parse(SealStatus.NONE.key() + "," + exported.get(ClusterKey.VARIABLE)));
        } catch (RaftException | IllegalArgumentException _) {
            return Optional.empty(); // a client of this account is told why
        }
    }

    private RaftException unfit(Exception cause) {
        return new RaftException("the key that shuts out other accounts cannot be kept in " + folder + " ("
            + (cause instanceof IOException ? Causes.of(cause) : cause.getMessage()) + "); name another folder in "
            + VARIABLE + ", or give all processes a key from 'mr keygen' as --cluster-key-file, or --insecure", cause);
    }

    public Path markOfPort(int port) {
        return folder.resolve("port-" + port + "-on-" + HOST);
    }

    public Path markOfStore(long storeId) {
        return folder.resolve("store-" + Long.toHexString(storeId));
    }

    public Path markOfCluster(long clusterId) {
        return folder.resolve("cluster-" + Long.toHexString(clusterId));
    }

    /** Makes a mark, and returns why it is missing if that fails. */
    public static Optional<String> set(Path mark) {
        try {
            if (!Files.exists(mark)) {
                Files.write(mark, new byte[0]);
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(mark + " cannot be made (" + Causes.of(e) + "), so processes of 2.0.0 may take this "
                + "service for an open one; make that empty file");
        }
    }

    /** Deletes a mark, and returns why it remains if that fails. */
    public static Optional<String> clear(Path mark) {
        try {
            if (Files.exists(mark)) {
                Files.deleteIfExists(mark);
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(mark + " cannot be deleted (" + Causes.of(e) + "), so processes of 2.0.0 may "
                + "take this service for a locked one; delete it");
        }
    }
}
