package io.balsa.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;

import io.kubernetes.client.openapi.models.V1ConfigMap;
import io.kubernetes.client.openapi.models.V1PodDisruptionBudget;
import io.kubernetes.client.openapi.models.V1PodSpec;
import io.kubernetes.client.openapi.models.V1Service;
import io.kubernetes.client.openapi.models.V1StatefulSet;
import io.kubernetes.client.openapi.models.V1StatefulSetSpec;
import io.kubernetes.client.openapi.models.V1TopologySpreadConstraint;
import org.junit.jupiter.api.Test;

/** Checks the Spring ledger's manifest against the schema, and those of its parts that no local process shows. */
final class LedgerManifestTest {
    private final Manifest manifest;
    private final V1StatefulSetSpec set;
    private final V1PodSpec pod;

    LedgerManifestTest() throws Exception {
        manifest =
            Manifest.parse(Files.readString(Path.of("../../engine/example/spring/src/main/kubernetes/ledger.yaml")));
        set = manifest.first(V1StatefulSet.class).getSpec();
        pod = set.getTemplate().getSpec();
    }

    @Test
    void theShippedSettingsFoundNothing() throws IOException {
        final Properties settings = file("application.properties");
        assertEquals("", settings.getProperty("ledger.found-until"));
        assertEquals("false", settings.getProperty("ledger.first-start", "false"));
    }

    @Test
    void podsFindEachOtherBeforeTheyAreReady() throws IOException {
        final V1Service peers = manifest.first(V1Service.class);
        assertEquals(set.getServiceName(), peers.getMetadata().getName());
        assertEquals(set.getTemplate().getMetadata().getLabels(), peers.getSpec().getSelector());
        assertTrue(peers.getSpec().getPublishNotReadyAddresses());
        assertEquals("Parallel", set.getPodManagementPolicy());
        // The JDK's own java.security sets this one, and so overrides the system property of the same purpose.
        assertEquals("1", file("java.security").getProperty("networkaddress.cache.negative.ttl"));
        assertTrue(pod.getContainers().getFirst().getCommand()
            .contains("-Djava.security.properties=/etc/ledger/settings/java.security"));
    }

    @Test
    void theSpreadOverZonesAndTheBudgetSelectThePods() {
        final Map<String, String> labels = set.getTemplate().getMetadata().getLabels();
        final V1TopologySpreadConstraint spread = pod.getTopologySpreadConstraints().getFirst();
        assertEquals(List.of("topology.kubernetes.io/zone", 1, labels),
            List.of(spread.getTopologyKey(), spread.getMaxSkew(), spread.getLabelSelector().getMatchLabels()));
        assertEquals(labels, manifest.first(V1PodDisruptionBudget.class).getSpec().getSelector().getMatchLabels());
    }

    private Properties file(String name) throws IOException {
        final Properties properties = new Properties();
        properties.load(new StringReader(manifest.first(V1ConfigMap.class).getData().get(name)));
        return properties;
    }
}
