package io.balsa.aeron;

/** Long frames as many datagrams, as between hosts. */
class FragmentedTransportTest extends AeronContract {
    FragmentedTransportTest() {
        super(new BetweenHosts());
    }
}
