package io.balsa.kv.command;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

import io.balsa.kv.data.Element;
import io.balsa.kv.data.Limits;
import io.balsa.kv.data.TableValue;

/** Combines sets and sorted sets. Each operation looks at no more elements than its operands hold together. */
enum SetAlgebra {
    UNION, INTER, DIFF;

    /** An entry of a tree of the JDK. */
    private static final int ENTRY_BYTES = 40;
    /** A member's places in the lists that a result goes through. */
    private static final int PLACE_BYTES = 12;
    /** A member with another score. */
    private static final int ELEMENT_BYTES = 32;
    /** A set of up to so many members may be packed, so that each is made anew when it is read. */
    private static final int FEW_MEMBERS = 128;

    /** Holds a set with the factor for its scores. */
    record Operand(TableValue set, double weight) {
    }

    /** Makes one score of two. */
    enum Aggregate {
        SUM, MIN, MAX;

        double of(double present, double next) {
            return switch (this) {
                case SUM -> orZero(present + next);
                case MIN -> next < present ? next : present;
                case MAX -> next > present ? next : present;
            };
        }
    }

    List<Element> apply(Work work, List<Operand> operands, Aggregate aggregate) {
        return switch (this) {
            case UNION -> union(work, operands, aggregate);
            case INTER -> {
                final List<Element> common = new ArrayList<>();
                intersect(work, operands, aggregate, Long.MAX_VALUE, member -> {
                    work.hold(PLACE_BYTES + ELEMENT_BYTES);
                    common.add(member);
                });
                yield common;
            }
            case DIFF -> difference(work, operands);
        };
    }

    /** Counts the common members, up to a number of them. */
    static int countCommon(Work work, List<Operand> operands, long limit) {
        return intersect(work, operands, Aggregate.MIN, limit, member -> {});
    }

    /** Counts a member of a new set, or of a sorted one, which has two trees. Only a stored set stays. */
    static void countCopy(Work work, Element member, boolean sorted, boolean stored) {
        final int trees = sorted ? 2 : 1;
        work.read(member.name().length);
        work.step((long) trees * Work.LOOKUP_STEPS);
        final long bytes = (long) trees * Work.NODE_BYTES;
        work.hold(PLACE_BYTES + (stored ? 0 : bytes));
        work.keep(stored ? bytes : 0);
    }

    private static int intersect(Work work, List<Operand> operands, Aggregate aggregate, long limit,
                                 Consumer<Element> common) {
        final List<Operand> sorted = smallestFirst(operands);
        final Iterator<Element> candidates = sorted.getFirst().set.elements().iterator();
        int count = 0;
        while (candidates.hasNext() && count < limit) {
            Element member = weighted(candidates.next(), sorted.getFirst());
            work.step(1);
            for (int i = 1; i < sorted.size() && member != null; i++) {
                countLookup(work, member);
                final Element other = sorted.get(i).set.table().find(member);
                member = other == null ? null
                    : member.withScore(aggregate.of(member.score(), other.score() * sorted.get(i).weight));
            }
            if (member != null) {
                requireRoom(++count);
                common.accept(member);
            }
        }
        return count;
    }

    private static List<Element> union(Work work, List<Operand> operands, Aggregate aggregate) {
        final Map<Element, Element> all = new TreeMap<>(Element::compareByBucket);
        for (final Operand operand : smallestFirst(operands)) {
            for (final Element member : operand.set.elements()) {
                countLookup(work, member);
                final int before = all.size();
                all.merge(member, weighted(member, operand),
                    (present, next) -> present.withScore(aggregate.of(present.score(), next.score())));
                requireRoom(all.size());
                if (all.size() > before) {
                    work.hold(ENTRY_BYTES + ELEMENT_BYTES
                        + (operand.set.size() <= FEW_MEMBERS ? ELEMENT_BYTES + member.name().length : 0));
                }
            }
        }
        work.hold((long) (PLACE_BYTES - ENTRY_BYTES) * all.size());
        return new ArrayList<>(all.values());
    }

    private static List<Element> difference(Work work, List<Operand> operands) {
        final int first = operands.getFirst().set.size();
        requireRoom(first);
        work.step((long) Work.LOOKUP_STEPS * first);
        work.hold((long) ENTRY_BYTES * first);
        final Set<Element> rest = new TreeSet<>(Element::compareByBucket);
        operands.getFirst().set.elements().forEach(rest::add);
        for (final Operand operand : operands.subList(1, operands.size())) {
            if (operand.set.size() < rest.size()) {
                for (final Element member : operand.set.elements()) {
                    countLookup(work, member);
                    rest.remove(member);
                }
            } else {
                rest.forEach(member -> countLookup(work, member));
                rest.removeIf(member -> operand.set.table().find(member) != null);
            }
        }
        work.hold((long) PLACE_BYTES * rest.size() - (long) ENTRY_BYTES * first);
        return new ArrayList<>(rest);
    }

    private static void countLookup(Work work, Element member) {
        work.read(member.name().length);
        work.step(Work.LOOKUP_STEPS - 1);
    }

    /** Bounds the memory that the result takes beside the state. */
    private static void requireRoom(int members) {
        if (members > Limits.REPLY_VALUES) {
            throw new CommandException("the operation would hold more than " + Limits.REPLY_VALUES
                + " members at once; use smaller sets, or scan");
        }
    }

    /** Redis adds scores in this order too, which shows in their rounding. */
    private static List<Operand> smallestFirst(List<Operand> operands) {
        return operands.stream().sorted(Comparator.comparingInt(operand -> operand.set.size())).toList();
    }

    private static Element weighted(Element member, Operand operand) {
        return operand.weight == 1 ? member : member.withScore(orZero(member.score() * operand.weight));
    }

    private static double orZero(double score) {
        return Double.isNaN(score) ? 0 : score;
    }
}
