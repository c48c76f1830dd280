package io.balsa.cli.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.balsa.client.AdminException;
import org.junit.jupiter.api.Test;

class RemoteGroupTest {
    @Test
    void aListingThatFailsHidesNoSuccess() {
        final AdminException failed = assertThrows(AdminException.class,
            () -> RemoteGroup.listAfter("hand-over", () -> {
                throw new AdminException("no port answered", false);
            }));
        assertEquals("the hand-over is complete, but the members cannot be listed: no port answered",
            failed.getMessage());
    }
}
