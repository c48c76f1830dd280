package io.balsa.cli.remote;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;

import io.balsa.admin.Group;
import io.balsa.aeron.ClientKey;
import io.balsa.cli.GroupOptions;
import io.balsa.cli.UsageException;
import io.balsa.client.Admin;
import io.balsa.client.AdminException;
import io.balsa.client.BalsaClient;
import io.balsa.client.ClientException;
import io.balsa.node.GroupMembers;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.Storage;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** Says where a command finds the client ports of a group, and how long it may take. */
final class PortOptions implements GroupOptions {
    @Option(names = "--cluster", required = true, split = ",", paramLabel = "HOST:PORT",
        description = "the client ports of the members")
    private List<String> ports;

    @Option(names = "--cluster-name", defaultValue = Storage.DEFAULT_GROUP_NAME, paramLabel = "NAME",
        description = "the group, as its members name it (default: ${DEFAULT-VALUE})")
    private String name;

    @Option(names = "--key-file", paramLabel = "FILE",
        description = "a key of 'group keygen', with the right admin or, for a backup, backup (default: no key)")
    private Path keyFile;

    @Option(names = "--timeout", defaultValue = "10s", paramLabel = "TIME",
        description = "how long to try, such as 500ms or 5s (default: ${DEFAULT-VALUE})")
    private Duration timeout;

    /** Read once: the key may come from a pipe. */
    private ClientKey key;

    /** Makes requests to the ports. */
    @FunctionalInterface
    interface Requests<T, E extends Exception> {
        T make() throws E;
    }

    /** Gives a command that waits for a snapshot more time, and says so in its help. */
    static final class ForSnapshots implements IModelTransformer {
        @Override
        public CommandSpec transform(CommandSpec command) {
            return GroupOptions.withLongTimeout(command, "how long a member may take to write a snapshot");
        }
    }

    List<String> ports() {
        return ports;
    }

    Duration timeout() {
        if (timeout.isZero()) {
            throw new UsageException("--timeout: more than 0 ms");
        }
        return timeout;
    }

    /** Opens a poll that waits for a silent port no longer than {@code limit}. */
    PortPoll poll(Duration limit) {
        return new PortPoll(open(ports), name, limit);
    }

    /** Opens a client, which has sent nothing yet. */
    private BalsaClient open(List<String> addresses) {
        try {
            if (key == null && keyFile != null) {
                key = ClientKey.read(keyFile);
            }
            final BalsaClient.Builder client = BalsaClient.of(addresses).cluster(name);
            return (key == null ? client : client.key(key)).open();
        } catch (IllegalArgumentException e) {
            throw new UsageException(e.getMessage());
        }
    }

    /** Opens a client for the time of one call. */
    <T> T administer(Function<Admin, T> call) {
        return administer(ports, call);
    }

    <T> T administer(List<String> addresses, Function<Admin, T> call) {
        return namingGroup(() -> {
            try (BalsaClient client = open(addresses)) {
                return call.apply(client.admin());
            }
        });
    }

    /** Makes requests whose failures name the group, since a port may serve many. */
    <T, E extends Exception> T namingGroup(Requests<T, E> requests) throws E {
        try {
            return requests.make();
        } catch (IllegalArgumentException | UsageException e) {
            throw new UsageException(withGroup(e));
        } catch (AdminException e) {
            throw new AdminException(e.kind(), withGroup(e), e.isRefusal());
        } catch (ClientException e) {
            throw new ClientException(e.kind(), withGroup(e), e);
        } catch (RaftException e) { // another subclass is about this host's files or sockets
            throw e.getClass() == RaftException.class ? new RaftException(withGroup(e), e) : e;
        }
    }

    private String withGroup(RuntimeException failure) {
        final String line = String.valueOf(failure.getMessage());
        final boolean isClear = name.equals(Storage.DEFAULT_GROUP_NAME)
            || Pattern.compile("(group|no member of) " + Pattern.quote(name) + "\\b").matcher(line).find();
        return isClear ? line : "group " + name + ": " + line;
    }

    @Override
    public GroupMembers ask(Function<Group, GroupMembers> call) {
        return administer(admin -> call.apply(new RemoteGroup(admin, timeout())));
    }
}
