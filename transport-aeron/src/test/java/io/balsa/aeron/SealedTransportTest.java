package io.balsa.aeron;

import org.junit.jupiter.api.Tag;

/** Keeps the contract with a cluster key, in datagrams as short as between hosts. */
@Tag("system")
class SealedTransportTest extends FragmentedTransportTest {
    private final ClusterKey key = ClusterKey.generate();

    @Override
    AeronConfig configure(AeronConfig config) {
        return config.toBuilder().clusterKey(key).build();
    }
}
