package io.balsa.aeron;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.conditions.ArchConditions.be;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.balsa.aeron.internal.seal.Gate;
import io.balsa.aeron.internal.seal.Gates;
import io.balsa.aeron.internal.seal.PortName;
import org.junit.jupiter.api.Test;

/** Holds the layers of this module: the transport, the seal, the public values, and the hash function. */
class ArchitectureTest {
    private static final String INTERNAL = "io.balsa.aeron.internal";
    private static final String SEAL = INTERNAL + ".seal";
    private static final JavaClasses MODULE =
        new ClassFileImporter().importUrl(Gates.class.getProtectionDomain().getCodeSource().getLocation());

    @Test
    void theSealKnowsOnlyValuesOfTheTransportAndNothingOfAeron() {
        classes().that().resideInAPackage(SEAL).should()
            .onlyDependOnClassesThat(resideInAnyPackage(SEAL, INTERNAL, "java..", "javax.crypto..", "org.agrona..")
                .or(belongToAnyOf(ClusterKey.class, SealStatus.class, Endpoint.class)))
            .check(MODULE);
    }

    @Test
    void whatLiesBelowTheSealNeedsTheJdkOnly() {
        classes().that().resideInAPackage(INTERNAL).should()
            .onlyDependOnClassesThat(resideInAnyPackage(INTERNAL, "java..", "javax.crypto..")).check(MODULE);
    }

    @Test
    void keysAndSessionsStayInsideTheSeal() {
        classes().that().resideInAPackage(SEAL).and().areTopLevelClasses().and().arePublic()
            .should(be(belongToAnyOf(Gate.class, Gates.class, PortName.class))).check(MODULE);
    }
}
