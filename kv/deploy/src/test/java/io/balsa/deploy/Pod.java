package io.balsa.deploy;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.ProcessBuilder.Redirect;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.balsa.harness.Child;
import io.balsa.harness.Launch;
import io.balsa.harness.Poll;
import io.kubernetes.client.openapi.models.V1ConfigMap;
import io.kubernetes.client.openapi.models.V1Container;
import io.kubernetes.client.openapi.models.V1EnvVar;
import io.kubernetes.client.openapi.models.V1Probe;
import io.kubernetes.client.openapi.models.V1StatefulSet;

/**
 * Runs the container of the example as a process, with its command, environment, settings and probes. Each start gets a
 * new loopback address, which takes the place of 0.0.0.0. Names are looked up in a file only.
 */
final class Pod {
    private final Installation installed;
    private final V1Container container;
    private final String settings;
    private final int index;
    private final Path dir;
    private int volumes;
    private String address;
    private Child process;

    Pod(Installation installed, Manifest manifest, int index) throws IOException {
        this.installed = installed;
        this.container =
            manifest.first(V1StatefulSet.class).getSpec().getTemplate().getSpec().getContainers().getFirst();
        this.settings = manifest.first(V1ConfigMap.class).getData().get("node.conf");
        this.index = index;
        this.dir = installed.root().resolve("pod" + index);
        Files.setPosixFilePermissions(Files.copy(installed.root().resolve("etc/balsa/cluster.key"),
            mount("secret").resolve("cluster.key")), PosixFilePermissions.fromString("r--r-----"));
    }

    void start() throws IOException {
        address = "127." + ThreadLocalRandom.current().ints(3, 1, 255).mapToObj(Integer::toString)
            .collect(Collectors.joining("."));
        Files.createDirectories(mount("data").resolve("lost+found"));
        Files.writeString(mount("settings").resolve("node.conf"), relocate(settings).replace("0.0.0.0", address));
        process = command(container.getCommand()).outputTo(Redirect.to(dir.resolve("log").toFile())).start();
    }

    /** Sends SIGTERM, and returns the exit status. */
    int stop() throws InterruptedException {
        return process.stop(Poll.PATIENCE);
    }

    void loseVolume() throws IOException {
        volumes++;
        Files.createDirectories(mount("data").resolve("lost+found"));
    }

    /** Runs {@code balsa} as {@code kubectl exec} would. */
    String exec(String arguments) throws Exception {
        return installed.run(0, balsa(arguments));
    }

    boolean succeeds(String arguments) throws InterruptedException {
        return balsa(arguments).succeeds();
    }

    /** Returns a function for bash, named after the pod, that runs its arguments as {@code kubectl exec} would. */
    String execFunction() throws IOException {
        final String volume = mount("data").toString();
        final String variables = variables().entrySet().stream()
            .map(variable -> "'" + variable.getKey() + "=" + variable.getValue() + "'")
            .collect(Collectors.joining(" "));
        return "balsa-%s() { local volume='%s'; env %s \"${@//\\/var\\/lib\\/balsa/$volume}\"; }\n"
            .formatted(index, volume, variables);
    }

    /** Returns the status line with which {@code /metrics} answers under the name that the pod advertises. */
    String metricsStatus() throws IOException {
        final String name = variables().get("BALSA_NODE_ADVERTISE").split(":", -1)[0];
        try (Socket socket = new Socket(address, port("http"))) {
            socket.getOutputStream().write(("GET /metrics HTTP/1.1\r\nHost: " + name + ":" + port("http") + "\r\n\r\n")
                .getBytes(StandardCharsets.US_ASCII));
            return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII))
                .readLine();
        }
    }

    boolean hasFile(String name) throws IOException {
        return Files.exists(mount("data").resolve(name));
    }

    String hostsLine() {
        return address + " balsa-" + index + ".balsa-peers balsa-" + index + ".balsa-peers.test.svc";
    }

    String clientAddress() {
        return address + ":" + port("resp");
    }

    String log() throws IOException {
        return Files.readString(dir.resolve("log"));
    }

    boolean isLive() {
        return passes(container.getStartupProbe()) && passes(container.getLivenessProbe());
    }

    boolean isReady() {
        return passes(container.getReadinessProbe());
    }

    private boolean passes(V1Probe probe) {
        assertTrue(process.isAlive(), "pod " + index + " runs");
        try {
            final HttpURLConnection get = (HttpURLConnection) URI.create("http://" + address + ":"
                + port(probe.getHttpGet().getPort().getStrValue()) + probe.getHttpGet().getPath()).toURL()
                .openConnection(Proxy.NO_PROXY);
            get.setReadTimeout(Math.toIntExact(Poll.PATIENCE.toMillis()));
            final int status = get.getResponseCode();
            get.disconnect();
            return status == HttpURLConnection.HTTP_OK;
        } catch (IOException closed) {
            return false;
        }
    }

    private int port(String name) {
        return container.getPorts().stream().filter(port -> port.getName().equals(name)).findFirst().orElseThrow()
            .getContainerPort();
    }

    private Path mount(String name) throws IOException {
        return Files.createDirectories(Path.of(relocate(container.getVolumeMounts().stream()
            .filter(mount -> mount.getName().equals(name)).findFirst().orElseThrow().getMountPath())));
    }

    private String relocate(String text) {
        return text.replace("/etc/balsa", dir + "/etc").replace("/var/lib/balsa", dir + "/volume" + volumes);
    }

    private Launch balsa(String arguments) {
        return command(List.of(("/opt/balsa/bin/balsa " + arguments).split(" ")));
    }

    private Launch command(List<String> words) {
        return installed.command(words.stream().map(this::relocate).toList()).variables(variables());
    }

    private Map<String, String> variables() {
        final Map<String, String> environment = new LinkedHashMap<>();
        final Map<String, String> fields = Map.of("metadata.namespace", "test",
            "metadata.labels['apps.kubernetes.io/pod-index']", Integer.toString(index));
        for (final V1EnvVar variable : container.getEnv()) {
            environment.put(variable.getName(), variable.getValue() == null
                ? fields.get(variable.getValueFrom().getFieldRef().getFieldPath())
                : Pattern.compile("\\$\\((\\w+)\\)").matcher(relocate(variable.getValue()))
                    .replaceAll(reference -> environment.get(reference.group(1))));
        }
        environment.merge("BALSA_OPTS",
            " -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Djdk.net.hosts.file=" + installed.root().resolve("hosts"),
            String::concat);
        return environment;
    }
}
