package outbox;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Prints each ticket once. A real receiver commits both fields in one transaction of its database. */
final class Printer implements Courier.Receiver {
    /** Holds the last number by cluster id, since a restored group issues numbers again. */
    private final Map<Long, Long> lastNumbers = new HashMap<>();
    private final List<String> printed = new ArrayList<>();

    @Override public synchronized void receive(long clusterId, long number, String buyer) {
        if (number > lastNumbers.getOrDefault(clusterId, 0L)) {
            printed.add(buyer);
            lastNumbers.put(clusterId, number);
        }
    }

    synchronized List<String> printed() { return List.copyOf(printed); }
}
