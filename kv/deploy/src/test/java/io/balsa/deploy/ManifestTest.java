package io.balsa.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.kubernetes.client.openapi.JSON;
import io.kubernetes.client.openapi.models.V1Container;
import io.kubernetes.client.openapi.models.V1Service;
import io.kubernetes.client.openapi.models.V1StatefulSet;
import io.kubernetes.client.openapi.models.V1StatefulSetSpec;
import io.kubernetes.client.openapi.models.V1TopologySpreadConstraint;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the Kubernetes example against the schema. */
final class ManifestTest {
    @Test
    void theExampleFitsTheSchemaAndItsPodsHaveNamesBeforeTheyAreReady() throws Exception {
        final Manifest manifest = Manifest.parse(Manifest.example());
        final V1StatefulSetSpec set = manifest.first(V1StatefulSet.class).getSpec();
        final V1Service peers = manifest.first(V1Service.class);
        assertEquals(set.getServiceName(), peers.getMetadata().getName());
        assertEquals(set.getTemplate().getMetadata().getLabels(), peers.getSpec().getSelector());
        assertTrue(peers.getSpec().getPublishNotReadyAddresses());
        assertEquals("Parallel", set.getPodManagementPolicy());
    }

    @Test
    void thePodsAreSpreadOverZones() throws Exception {
        final V1StatefulSetSpec set = Manifest.parse(Manifest.example()).first(V1StatefulSet.class).getSpec();
        assertEquals(List.of(new V1TopologySpreadConstraint().topologyKey("topology.kubernetes.io/zone").maxSkew(1)
            .whenUnsatisfiable("ScheduleAnyway").labelSelector(set.getSelector())),
            set.getTemplate().getSpec().getTopologySpreadConstraints());
    }

    @Test
    void theManualsIdlePatchFitsTheContainerAndRemovesEachProbe() throws Exception {
        final String patch = Files.readString(Path.of("../../docs/deployment.md"))
            .split("kubectl patch sts/balsa -p '", 2)[1].split("'", 2)[0];
        final JsonObject changes = JsonParser.parseString(patch).getAsJsonObject().getAsJsonObject("spec")
            .getAsJsonObject("template").getAsJsonObject("spec").getAsJsonArray("containers").get(0).getAsJsonObject();
        final V1Container container = Manifest.parse(Manifest.example()).first(V1StatefulSet.class).getSpec()
            .getTemplate().getSpec().getContainers().getFirst();
        assertEquals(container.getName(), JSON.getGson().fromJson(changes, V1Container.class).getName());
        assertEquals(List.of(), JSON.getGson().toJsonTree(container).getAsJsonObject().keySet().stream()
            .filter(field -> field.endsWith("Probe") && !(changes.has(field) && changes.get(field).isJsonNull()))
            .toList());
    }

    @Test
    void theImageTakesOnlyTheProgramsFolders() throws Exception {
        assertEquals(List.of("bin", "lib", "LICENSE", "licenses"),
            Files.readAllLines(Path.of("kubernetes/Dockerfile")).stream()
                .filter(line -> line.matches("(COPY|ADD) .*")).map(line -> line.split(" ", -1)[1]).toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"kubernetes/balsa.yaml", "kubernetes/Dockerfile", "systemd/balsa.service",
        "systemd/node.conf"})
    void noShippedFileOptsOutOfCredentials(String file) throws Exception {
        assertFalse(Files.readString(Path.of(file)).toLowerCase(Locale.ROOT).contains("insecure"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"readinessProbe | readyProbe | readyProbe",
        "path: /ready, port: http | path: /ready | port", "replicas: 3 | replicas: three | three"})
    void anUnknownFieldAMissingOneAndAWrongTypeAreNoticed(String right, String wrong, String named) throws Exception {
        final String yaml = Manifest.example().replace(right, wrong);
        final String message = assertThrows(RuntimeException.class, () -> Manifest.parse(yaml)).getMessage();
        assertTrue(message.contains(named), message);
    }
}
