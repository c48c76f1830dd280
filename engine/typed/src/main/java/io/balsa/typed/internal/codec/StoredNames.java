package io.balsa.typed.internal.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.reflect.AnnotatedElement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeName;

/**
 * Holds the names under which a record's components, an enum's constants or an interface's cases are stored.
 *
 * <p>Members that share a name in a program's JSON must still be told apart when decoded, so they are written with a
 * qualified name: the stored name, a slash and the declared name, as in {@code done/ARCHIVED}. Every member is also
 * read by such a name, so programs with and without the clash read what the others write. A shared name without that
 * suffix is read only if a member has it as an alias: a choice by position would change with a reordering.
 */
public final class StoredNames {
    /** Ends the message about an unknown name. */
    public static final String OF_OTHER_RELEASE = "; a release with changed types wrote it: run that release";

    private final String typeName;
    private final String kind;
    /** The declared names of the members that have each stored name. */
    private final Map<String, List<String>> declaredNames;
    /** All readable names in UTF-8: first the written name of each member, then the aliases and qualified names. */
    private final byte[][] names;
    /** Maps each of {@code names} to the index of its member. Aliases follow the names that are written. */
    private final int[] places;
    private final long[] digests;
    private final List<String> stored;
    private final List<String> aliased;

    /**
     * Names one component, constant or case.
     *
     * @param declared its name in the source
     * @param carriers where its annotations may stand
     */
    record Member(String declared, List<? extends AnnotatedElement> carriers) {
        String stored() {
            return carriers.stream().map(StoredNames::nameOn).filter(name -> !name.isEmpty()).findFirst()
                .orElse(declared);
        }

        String qualified() {
            return stored() + "/" + declared;
        }

        Stream<String> aliases() {
            return carriers.stream().flatMap(carrier -> Stream.ofNullable(carrier.getAnnotation(JsonAlias.class)))
                .flatMap(alias -> Stream.of(alias.value())).distinct();
        }
    }

    /** Reports a name that this version of the program lacks, or that several members share without an alias. */
    public static final class UnknownName extends IllegalArgumentException {
        private static final long serialVersionUID = 1L;

        UnknownName(String message) {
            super(message);
        }
    }

    /**
     * Indexes the members by their order in the list. {@code kind} is what errors call a member, such as "component".
     */
    StoredNames(Class<?> type, String kind, List<Member> members) {
        typeName = type.getSimpleName();
        this.kind = kind;
        declaredNames = members.stream()
            .collect(Collectors.groupingBy(Member::stored, Collectors.mapping(Member::declared, Collectors.toList())));
        final List<Map.Entry<String, Integer>> all = new ArrayList<>();
        for (int place = 0; place < members.size(); place++) {
            final Member member = members.get(place);
            all.add(
                Map.entry(declaredNamesOf(member.stored()).size() > 1 ? member.qualified() : member.stored(), place));
        }
        for (int place = 0; place < members.size(); place++) {
            final Member member = members.get(place);
            for (final String alias : Stream.concat(member.aliases(), Stream.of(member.qualified())).toList()) {
                all.add(Map.entry(alias, place));
            }
        }
        names = all.stream().map(name -> name.getKey().getBytes(UTF_8)).toArray(byte[][]::new);
        places = all.stream().mapToInt(Map.Entry::getValue).toArray();
        stored = members.stream().map(Member::stored).toList();
        aliased = members.stream().filter(member -> member.aliases().findAny().isPresent()).map(Member::stored)
            .toList();
        digests = new long[members.size()];
        for (int place = 0; place < digests.length; place++) {
            digests[place] = ValueDigest.text(members.get(place).stored());
        }
    }

    private List<String> declaredNamesOf(String name) {
        return declaredNames.getOrDefault(name, List.of());
    }

    private static String nameOn(AnnotatedElement carrier) {
        if (carrier instanceof Class) {
            final JsonTypeName named = carrier.getAnnotation(JsonTypeName.class);
            return named == null ? "" : named.value();
        }
        final JsonProperty named = carrier.getAnnotation(JsonProperty.class);
        return named == null ? "" : named.value();
    }

    /** Returns the name under which this member is written. */
    String written(int place) {
        return new String(names[place], UTF_8);
    }

    /** Returns this member's name without a qualifier. */
    String stored(int place) {
        return stored.get(place);
    }

    /** Returns the stored names of the members that have an alias. */
    List<String> aliased() {
        return aliased;
    }

    /** Returns the digest of this member's stored name. It lacks the qualifier, so an added clash changes no hash. */
    long digest(int place) {
        return digests[place];
    }

    void write(int place, CborOutput out) {
        out.string(Cbor.TEXT, names[place]);
    }

    /**
     * Reads a name and returns the index of its member, or throws {@link UnknownName}. It also accepts aliases and
     * qualified names. The first match in {@code names} wins.
     */
    int read(CborInput in) {
        final int found = in.name(names);
        if (found < 0) {
            final String name = in.lastName();
            throw new UnknownName(declaredNamesOf(name).isEmpty()
                ? typeName + " has no " + kind + " " + name + OF_OTHER_RELEASE
                : String.join(" and ", declaredNamesOf(name)) + " of " + typeName + " share the stored name " + name
                    + "; add @JsonAlias(\"" + name + "\") to the one that had it first");
        }
        return places[found];
    }
}
