package io.balsa.aeron;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.conditions.ArchConditions.be;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import java.util.List;
import java.util.stream.Stream;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.balsa.aeron.internal.seal.Gate;
import io.balsa.aeron.internal.seal.Gates;
import io.balsa.aeron.internal.seal.PortName;
import io.balsa.aeron.internal.seal.SealedRuns;
import io.balsa.aeron.shared.ClientGrant;
import io.balsa.aeron.shared.ClientHandler;
import io.balsa.aeron.shared.RequestHandler;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.shared.SmallFiles;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Holds the order of this module's packages, which the page of {@code io.balsa.aeron.internal} lists. */
@Tag("slow")
class ArchitectureTest {
    private static final String API = "io.balsa.aeron";
    private static final String INTERNAL = API + ".internal";
    private static final String SHARED = API + ".shared";
    private static final String SEAL = INTERNAL + ".seal";
    /** From the bottom up. */
    private static final List<String> LAYERS = Stream.of("", ".seal", ".address", ".buffer", ".flow", ".driver",
        ".stream", ".peer", ".link").map(name -> INTERNAL + name).toList();
    private static final JavaClasses MODULE =
        new ClassFileImporter().importUrl(Gates.class.getProtectionDomain().getCodeSource().getLocation());

    @Test
    void everyPackageHasItsPlace() {
        classes().that().resideOutsideOfPackages(API, SHARED).should()
            .resideInAnyPackage(LAYERS.toArray(String[]::new)).check(MODULE);
    }

    @Test
    void aLayerUsesOnlyLowerOnes() {
        for (int i = 1; i < LAYERS.size(); i++) {
            noClasses().that().resideInAnyPackage(LAYERS.subList(0, i).toArray(String[]::new)).should()
                .dependOnClassesThat().resideInAPackage(LAYERS.get(i)).check(MODULE);
        }
    }

    @Test
    void aLinkKnowsNoPeerOfRaft() {
        noClasses().that().resideInAPackage(INTERNAL + ".link").should()
            .dependOnClassesThat().resideInAPackage(INTERNAL + ".peer").check(MODULE);
    }

    @Test
    void theLayersKnowOnlyValuesAndHandlersOfTheApi() {
        final DescribedPredicate<JavaClass> values = belongToAnyOf(AeronConfig.class, Endpoint.class, Profile.class,
            ClusterKey.class, SealStatus.class, ClientGrant.class, ClientHandler.class, RequestHandler.class);
        noClasses().that().resideOutsideOfPackages(API, SHARED).should()
            .dependOnClassesThat(resideInAnyPackage(API, SHARED).and(not(values))).check(MODULE);
        noClasses().that(values).should().dependOnClassesThat().resideInAPackage(INTERNAL + ".*").check(MODULE);
    }

    @Test
    void theTopPackageHoldsOnlyTheApi() {
        classes().that().resideInAPackage(API).and().areTopLevelClasses().and().doNotHaveSimpleName("package-info")
            .should().bePublic().check(MODULE);
    }

    @Test
    void theSealKnowsOnlyValuesOfTheTransportAndNothingOfAeron() {
        classes().that().resideInAPackage(SEAL).should()
            .onlyDependOnClassesThat(resideInAnyPackage(SEAL, INTERNAL, "java..", "javax.crypto..", "org.agrona..")
                .or(belongToAnyOf(ClusterKey.class, SealStatus.class, Endpoint.class)))
            .check(MODULE);
    }

    @Test
    void whatLiesBelowTheSealNeedsNoLibrary() {
        classes().that().resideInAPackage(INTERNAL).should()
            .onlyDependOnClassesThat(resideInAnyPackage(INTERNAL, "java..", "javax.crypto..")
                .or(belongToAnyOf(Endpoint.class, GuardedLogger.class, SmallFiles.class)))
            .check(MODULE);
    }

    @Test
    void keysAndSessionsStayInsideTheSeal() {
        classes().that().resideInAPackage(SEAL).and().areTopLevelClasses().and().arePublic()
            .should(be(belongToAnyOf(Gate.class, Gates.class, PortName.class, SealedRuns.class))).check(MODULE);
    }
}
