package io.balsa.manual;

import static io.balsa.manual.Reflection.call;
import static io.balsa.manual.Reflection.field;
import static io.balsa.manual.Reflection.type;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.balsa.aeron.AeronConfig;
import io.balsa.client.BalsaClient;
import io.balsa.client.ClientPort;
import io.balsa.kv.Credentials;
import io.balsa.kv.KvClient;
import io.balsa.kv.KvNode;
import io.balsa.monitor.HttpSettings;
import io.balsa.monitor.Monitor;
import io.balsa.node.BalsaHost;
import io.balsa.node.BalsaNode;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SessionLimits;
import io.balsa.raft.spi.ThreadOptions;
import org.agrona.UnsafeApi;

/** Reads settings and their values from the product's builders and records. It starts nothing. */
final class SettingValues {
    static final Map<Integer, String> MEMBERS = Map.of(0, "127.0.0.1:9000", 1, "127.0.0.1:9002");
    /** Stands for the value of a setter that takes a whole section of settings. */
    static final String SECTION = "see its section";

    private static final String STORE = "Node of the store";
    private static final String PROPERTIES = "System properties";
    private static final String ADDRESS = "127.0.0.1:9100";

    private final Map<Setting, Object> values = new HashMap<>();

    /** Holds a value that the caller must give, and that is therefore no default. */
    private record Required(Object value) {
        @Override
        public String toString() {
            return "required";
        }
    }

    private SettingValues() {
    }

    /** Returns all settings with their defaults, which for a member are those of a single one. */
    static Map<Setting, Object> defaults(Path dir) throws ReflectiveOperationException {
        final SettingValues all = new SettingValues();
        all.addMember(BalsaNode.of(0, MEMBERS, dir));
        all.addStore(KvNode.Options.of(0, MEMBERS, 0, dir));
        all.addSetters("Threads", ThreadOptions.defaults(),
            Map.of("withFactory", "factory", "withIdleStrategy", "strategies"));
        all.addComponents("Sessions", "", SessionLimits.DEFAULT);
        all.addSetters("Hosts", BalsaHost.of(0, MEMBERS, dir), Map.of("network", SECTION));
        all.addSetters("Client port", ClientPort.on(ADDRESS),
            Map.of("serve", "nodes", "answer", "nodes", "answerLater", "nodes", "events", "nodes"));
        all.addSetters("Remote client", BalsaClient.of(List.of(ADDRESS)), Map.of("cluster", "group"));
        all.addMonitor();
        all.addStoreClient();
        all.addProperties();
        return all.values;
    }

    /** Returns the defaults of a hosted member. A blank host serves, since only a start uses it. */
    static Map<Setting, Object> hosted(Path dir) throws ReflectiveOperationException {
        final SettingValues hosted = new SettingValues();
        final Object host = UnsafeApi.allocateInstance(type("node.Hosting"));
        hosted.addMember((BalsaNode) call(BalsaNode.of(0, MEMBERS, dir), "hostedBy", host));
        return hosted.values;
    }

    /** Returns the settings of a store's node, and of the member that it would start. */
    static Map<Setting, Object> ofNode(KvNode.Options options) throws ReflectiveOperationException {
        final SettingValues node = new SettingValues();
        node.addMember((BalsaNode) call(type("kv.NodeParts"), "member", options));
        node.addStore(options);
        // The store derives an id where none is given, as a member does at its start.
        final long derived = (Long) call(type("kv.NodeParts"), "clusterId", options.clusterName(), options.members());
        node.values.replace(new Setting("Members", "clusterId"), OptionalLong.of(derived), OptionalLong.empty());
        return node.values;
    }

    private void addMember(BalsaNode member) throws ReflectiveOperationException {
        final Object id = field(member, "id");
        final Map<?, ?> members = (Map<?, ?>) field(member, "members");
        addSetters("Members", member, Map.of("cluster", "groupName", "clusterId", "clusterIds.given",
            "passOver", "passedOver", "acceptReplay", "acceptedReplays", "raft", SECTION, "log", SECTION,
            "network", SECTION, "loopThread", SECTION, "logThread", SECTION));
        final Object directory = call(type("node.NodeDirectory"), "look", field(member, "dir"), id,
            OptionalLong.empty(), field(member, "durability"));
        values.put(new Setting("Members", "durability"), field(directory, "durability"));
        addSetters("Raft", call(member, "raftBuilder", members.keySet()), Map.of());
        markRequired("Raft", "nodeId", "members");
        addComponents("Log", "", field(member, "log"));

        final AeronConfig network = (AeronConfig) call(member, "networkConfig", 0L, members);
        addSetters("Network", network.toBuilder(), Map.of());
        values.put(new Setting("Network", "advertised"), network.advertised().orElse(network.bind()));
        values.replaceAll((setting, value) -> value.equals(members.get(id)) ? "its address" : value);
        markRefused(member);
    }

    /** Tries each setter, which spoils {@code member}. A refusal comes before the check for a null argument. */
    private void markRefused(BalsaNode member) throws IllegalAccessException {
        values.replaceAll((setting, value) -> value instanceof Set<?> live ? Set.copyOf(live) : value);
        final Map<Class<?>, Object> samples = Map.of(long.class, 1L, int.class, 1, boolean.class, true);
        for (final Method setter : Reflection.setters(BalsaNode.class)) {
            try {
                setter.invoke(member, Stream.of(setter.getParameterTypes()).map(samples::get).toArray());
            } catch (final InvocationTargetException e) {
                if (e.getCause() instanceof IllegalArgumentException) {
                    values.put(new Setting("Members", setter.getName()), "refused");
                }
            }
        }
    }

    /** Adds the store's settings, except those that it passes to the member under the same name. */
    private void addStore(KvNode.Options options) throws ReflectiveOperationException {
        final List<String> ofMember = values.keySet().stream().map(Setting::name).toList();
        addComponents(STORE, "", options);
        values.keySet().removeIf(
            setting -> setting.section().equals(STORE) && ofMember.contains(setting.name().replace("disk.", "")));
        markRequired(STORE, "id", "dir", "respPort");
        addComponents("HTTP port", "", options.http().orElse(HttpSettings.onPort(0)));
        markRequired("HTTP port", "port");
    }

    private void addMonitor() throws ReflectiveOperationException {
        final Monitor.Builder monitor = Monitor.of((RaftNode<?>) UnsafeApi.allocateInstance(RaftNode.class));
        addSetters("Monitor", monitor,
            Map.of("metrics", "sources", "clientPort", "sources", "unreadyWhen", "unreadiness"));
        // These are hidden from the Javadoc, and serve Balsa's own modules.
        Stream.of("jobs", "workers", "store").forEach(name -> values.remove(new Setting("Monitor", name)));
    }

    private void addStoreClient() throws ReflectiveOperationException {
        try (KvClient unconnected = KvClient.connect(List.of(ADDRESS), Duration.ofSeconds(1))) {
            addSetters("Client of the store", unconnected, Map.of("reads", "reads.reading"));
        }
        addSetters("Client of the store", Credentials.NONE, Map.of("withTls", "connector.tls",
            "withCertificate", "identity", "withPassword", "connector.login", "withClusterKey", "connector.login",
            "withClusterKeyTls", "connector.login"));
    }

    private void addProperties() throws ReflectiveOperationException {
        final Pattern property = Pattern.compile("\"(balsa\\.[\\w.]+)\"");
        Page.sources(".java").stream()
            .filter(file -> Page.ROOT.relativize(file).toString().matches("(?!benchmarks|.*testkit).*/src/main/.*"))
            .flatMap(file -> property.matcher(Page.read(file)).results())
            .forEach(name -> values.put(new Setting(PROPERTIES, name.group(1)), "unread by SettingValues"));
        ((Map<?, ?>) field(type("mmap.internal.disk.ChronicleStart"), "SETTINGS"))
            .forEach((name, value) -> values.put(new Setting(PROPERTIES, name.toString()), value));

        final String warmUp = (String) field(type("raft.shared.member.WarmUp"), "PROPERTY");
        final Optional<String> given = Optional.ofNullable(System.clearProperty(warmUp));
        try {
            values.put(new Setting(PROPERTIES, warmUp),
                !(Boolean) call(type("raft.shared.member.WarmUp"), "isTurnedOff"));
        } finally {
            given.ifPresent(value -> System.setProperty(warmUp, value));
        }
    }

    /** Adds a setting for each setter. Its value is in the field of its name, unless {@code fields} names another. */
    private void addSetters(String section, Object builder, Map<String, String> fields)
        throws ReflectiveOperationException {
        for (final Method setter : Reflection.setters(builder.getClass())) {
            final Setting setting = new Setting(section, setter.getName());
            final String path = fields.getOrDefault(setting.name(), setting.name());
            try {
                values.put(setting, path.equals(SECTION) ? SECTION : field(builder, path));
            } catch (final NoSuchFieldException e) {
                throw new AssertionError(setting + " has no field " + path + "; name its field in SettingValues", e);
            }
        }
    }

    private void addComponents(String section, String prefix, Object record) throws ReflectiveOperationException {
        for (final RecordComponent component : record.getClass().getRecordComponents()) {
            final Object value = field(record, component.getName());
            if (value instanceof Record) {
                addComponents(section, prefix + component.getName() + ".", value);
            } else {
                values.put(new Setting(section, prefix + component.getName()), value);
            }
        }
    }

    private void markRequired(String section, String... names) {
        for (final String name : names) {
            values.computeIfPresent(new Setting(section, name), (setting, value) -> new Required(value));
        }
    }
}
