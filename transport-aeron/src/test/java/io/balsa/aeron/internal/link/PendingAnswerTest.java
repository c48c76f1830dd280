package io.balsa.aeron.internal.link;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class PendingAnswerTest {
    @Test
    void anAnswerIsInTransitWhileItsPartsKeepComing() {
        final PendingAnswer answer = new PendingAnswer(0);
        assertTrue(answer.isInTransit(5));
        answer.onQuestionLeft();
        assertFalse(answer.isInTransit(5));

        answer.onPart(10);
        assertTrue(answer.isInTransit(9));
        assertFalse(answer.isInTransit(10));
        answer.cancel(false);
        assertFalse(answer.isInTransit(9));
    }
}
