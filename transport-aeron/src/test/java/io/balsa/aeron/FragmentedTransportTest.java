package io.balsa.aeron;

import org.junit.jupiter.api.Tag;

/** Long frames as many datagrams, as between hosts. */
@Tag("system")
class FragmentedTransportTest extends AeronContract {
    FragmentedTransportTest() {
        super(new BetweenHosts());
    }
}
