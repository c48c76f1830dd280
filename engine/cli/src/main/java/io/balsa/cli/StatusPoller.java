package io.balsa.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

import io.balsa.admin.StatusAnswer;

/**
 * Asks members for their status all at once, so that silent ones cost one timeout together.
 *
 * @param status    asks the member at an address, and returns its JSON
 * @param failures  what {@code status} throws when it gets no answer
 * @param isRefusal whether a failure means that this client is denied
 */
public record StatusPoller<E extends RuntimeException>(UnaryOperator<String> status, Class<E> failures,
                                                       Predicate<E> isRefusal) {
    /**
     * Returns the answers in the order of the addresses. Where some refuse and none answers, it throws a refusal: a
     * denied client must not report a group that is down.
     */
    public List<StatusAnswer> ask(List<String> addresses) throws InterruptedException {
        return ask(addresses, causes -> {});
    }

    /**
     * Asks as {@link #ask(List)} does.
     *
     * @param beforeRefusal gets the cause for each address before a refusal is thrown, if some of them are silent
     */
    public List<StatusAnswer> ask(List<String> addresses, Consumer<List<StatusAnswer>> beforeRefusal)
        throws InterruptedException {
        final List<CompletableFuture<String>> asked = addresses.stream()
            .map(address -> CompletableFuture.supplyAsync(() -> status.apply(address), Thread::startVirtualThread))
            .toList();
        final List<StatusAnswer> answers = new ArrayList<>();
        E refusal = null;
        boolean hasSilence = false;
        for (int i = 0; i < addresses.size(); i++) {
            try {
                answers.add(new StatusAnswer.Answered(addresses.get(i), asked.get(i).get()));
            } catch (ExecutionException e) {
                if (!failures.isInstance(e.getCause())) {
                    throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
                }
                final E failure = failures.cast(e.getCause());
                refusal = isRefusal.test(failure) ? failure : refusal;
                hasSilence |= !isRefusal.test(failure);
                answers.add(new StatusAnswer.Unreachable(failure.getMessage()));
            }
        }
        if (refusal != null && answers.stream().noneMatch(StatusAnswer.Answered.class::isInstance)) {
            if (hasSilence) {
                beforeRefusal.accept(answers);
            }
            throw refusal;
        }
        return answers;
    }
}
