package io.balsa.kv.command;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

import io.balsa.kv.data.Element;
import io.balsa.kv.data.Limits;
import io.balsa.kv.data.TableValue;

/** Combines sets and sorted sets. Each operation looks at no more elements than its operands hold together. */
enum SetAlgebra {
    UNION, INTER, DIFF;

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

    List<Element> apply(List<Operand> operands, Aggregate aggregate) {
        return switch (this) {
            case UNION -> union(operands, aggregate);
            case INTER -> intersection(operands, aggregate, Long.MAX_VALUE);
            case DIFF -> difference(operands);
        };
    }

    /** Returns the common members, up to a number of them. */
    static List<Element> intersection(List<Operand> operands, Aggregate aggregate, long limit) {
        final List<Operand> sorted = smallestFirst(operands);
        final List<Element> common = new ArrayList<>();
        final Iterator<Element> candidates = sorted.getFirst().set.elements().iterator();
        while (candidates.hasNext() && common.size() < limit) {
            Element member = weighted(candidates.next(), sorted.getFirst());
            for (int i = 1; i < sorted.size() && member != null; i++) {
                final Element other = sorted.get(i).set.table().find(member);
                member = other == null ? null
                    : member.withScore(aggregate.of(member.score(), other.score() * sorted.get(i).weight));
            }
            if (member != null) {
                common.add(member);
                requireRoom(common.size());
            }
        }
        return common;
    }

    private static List<Element> union(List<Operand> operands, Aggregate aggregate) {
        final Map<Element, Element> all = new TreeMap<>(Element::compareByBucket);
        for (final Operand operand : smallestFirst(operands)) {
            for (final Element member : operand.set.elements()) {
                all.merge(member, weighted(member, operand),
                    (present, next) -> present.withScore(aggregate.of(present.score(), next.score())));
                requireRoom(all.size());
            }
        }
        return new ArrayList<>(all.values());
    }

    private static List<Element> difference(List<Operand> operands) {
        requireRoom(operands.getFirst().set.size());
        final Set<Element> rest = new TreeSet<>(Element::compareByBucket);
        operands.getFirst().set.elements().forEach(rest::add);
        for (final Operand operand : operands.subList(1, operands.size())) {
            if (operand.set.size() < rest.size()) {
                operand.set.elements().forEach(rest::remove);
            } else {
                rest.removeIf(member -> operand.set.table().find(member) != null);
            }
        }
        return new ArrayList<>(rest);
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
