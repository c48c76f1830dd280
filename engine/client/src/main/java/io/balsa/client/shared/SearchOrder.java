package io.balsa.client.shared;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Chooses the order in which a search for the leader asks addresses. It is for one thread at a time.
 *
 * <p>A round ends when every known address has been asked, and follows each hint once. So no address loses its turn to
 * a hint that the client cannot reach, or to members that name each other.
 *
 * @param <A> the address of a member
 */
public final class SearchOrder<A> {
    private final Set<A> asked = new HashSet<>();
    private final Set<A> followed = new HashSet<>();

    /** Ends the turn of {@code last}, and returns whether {@code hint} is next. Otherwise {@link #after} decides. */
    public boolean tryFollow(A last, A hint) {
        asked.add(last);
        return followed.add(hint);
    }

    /**
     * Ends the turn of {@code last}, and returns the next address that still awaits its turn.
     *
     * @param known at least one address; the list may differ between calls, and may lack {@code last}
     */
    public A after(A last, List<A> known) {
        asked.add(last);
        if (asked.containsAll(known)) {
            beginRound();
        }
        int index = known.indexOf(last);
        do {
            index = (index + 1) % known.size();
        } while (asked.contains(known.get(index)));
        return known.get(index);
    }

    /** Gives every address and every hint a new turn. */
    public void beginRound() {
        asked.clear();
        followed.clear();
    }
}
