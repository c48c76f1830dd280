package io.balsa.client;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Holds the order of this module's packages, which the page of {@code io.balsa.client.internal} lists. */
@Tag("slow")
class ArchitectureTest {
    private static final String API = "io.balsa.client";
    private static final String INTERNAL = API + ".internal";
    private static final String MESSAGE = INTERNAL + ".message";
    private static final String CALLER = INTERNAL + ".caller";
    private static final String PORT = INTERNAL + ".port";
    private static final String ADMIN = INTERNAL + ".admin";
    private static final JavaClasses MODULE =
        new ClassFileImporter().importUrl(ClientException.class.getProtectionDomain().getCodeSource().getLocation());

    @Test
    void everyPackageHasItsPlace() {
        classes().that().resideInAPackage(INTERNAL + "..").should()
            .resideInAnyPackage(INTERNAL, MESSAGE, CALLER, PORT, ADMIN).check(MODULE);
    }

    @Test
    void aPackageUsesOnlyLowerOnes() {
        assertUsesNone(API + ".shared", INTERNAL + "..");
        assertUsesNone(INTERNAL, MESSAGE, CALLER, PORT, ADMIN);
        assertUsesNone(MESSAGE, CALLER, PORT, ADMIN);
        assertUsesNone(CALLER, PORT, ADMIN);
        assertUsesNone(PORT, CALLER, ADMIN);
    }

    @Test
    void bothEndsLeaveTheEncodingToTheMessages() {
        assertUsesNone(CALLER, API + ".wire");
        assertUsesNone(PORT, API + ".wire");
    }

    @Test
    void theInternalsKnowOnlyTheExceptionsOfTheApi() {
        noClasses().that().resideOutsideOfPackage(API).should().dependOnClassesThat(
            resideInAPackage(API).and(not(belongToAnyOf(ClientException.class, AdminException.class)))).check(MODULE);
    }

    private static void assertUsesNone(String user, String... others) {
        noClasses().that().resideInAPackage(user).should().dependOnClassesThat().resideInAnyPackage(others)
            .check(MODULE);
    }
}
