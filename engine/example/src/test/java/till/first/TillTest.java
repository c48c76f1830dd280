package till.first;

import java.nio.file.Path;

import io.balsa.raft.testkit.RecordedHistory;
import io.balsa.typed.TypedNode;
import org.junit.jupiter.api.Test;
import till.first.Till.Pay;

class TillTest {
    @Test
    void theFirstReleaseRecordsItsHistory() {
        RecordedHistory.of(() -> TypedNode.stateMachine(new Till()))
            .recordIfAbsent(Path.of("src/test/resources/till-1.history"), random -> new Pay(random.nextInt(1000)));
    }
}
